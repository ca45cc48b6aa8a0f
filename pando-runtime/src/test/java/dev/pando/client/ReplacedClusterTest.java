package dev.pando.client;

import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.ClusterReplacedException;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Listener;
import dev.pando.MachineType;
import dev.pando.OutcomeUnknownException;
import dev.pando.admin.AdminOperation;
import dev.pando.client.request.ClientQuery;
import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A cluster may be wiped and another started at the same addresses. A client of the old cluster must then fail its
 * calls, but not if only an outage coincides with one reused address. Runs on virtual time, with the fake members a, b
 * and c.
 */
final class ReplacedClusterTest {
    private static final MachineType<String, String> ECHO = new MachineType<>("echo", Codec.strings(), Codec.strings());

    private final ClientWorld world = new ClientWorld();

    /** Returns a client that has a session and knows all members. */
    private ClientEngine client(String... via) {
        ClientEngine client = world.engine(via);
        world.await(world.append(client, "first"));
        return client;
    }

    /** Makes the member appear to have restarted as part of another cluster. */
    private static void replace(FakeMember member) {
        member.reportCluster(new ClusterId(8, 8));
        member.dropConnections();
    }

    private static void respondOnlyToPings(FakeMember member) {
        member.script((connection, packet) -> !(packet instanceof Packet.Status));
    }

    private static CompletableFuture<?> query(ClientEngine client, boolean isAwaited) {
        return client.query(
                new ClientQuery(ECHO, new byte[1], false, Consistency.LINEARIZABLE, isAwaited, seconds(3_600)));
    }

    private void assertFailed(CompletableFuture<?> call, Class<?> type) {
        assertThat(call).isDone();
        assertThat(world.failure(call)).isInstanceOf(type).hasMessageContaining("another cluster now runs at");
    }

    private static void assertEnded(Listener tail) {
        assertThatThrownBy(() -> tail.poll(Duration.ZERO))
                .isInstanceOf(ClosedException.class)
                .hasCauseInstanceOf(ClusterReplacedException.class);
    }

    @Test
    void replacingAllMembersFailsEachOpenCallAccordingToWhetherItMayHaveTakenEffect() {
        ClientEngine client = client("a:1");
        respondOnlyToPings(world.a);
        List<CompletableFuture<?>> writes = List.of(
                world.append(client, "sent"), client.runAdmin(AdminOperation.removal(world.c.id())), client.leave());
        List<CompletableFuture<?>> reads = List.of(
                query(client, /* isAwaited= */ false),
                query(client, /* isAwaited= */ true),
                client.readIndex(seconds(60)),
                client.export().call(id -> new Packet.ExportOpen(id, true), 0));
        List<Listener> tails = List.of(client.tail(1, true), client.tail(1, false), client.tailAfter(1, "a:1"));
        world.pass(seconds(1));

        world.cluster.members().forEach(ReplacedClusterTest::replace);
        world.pass(seconds(1));

        writes.forEach(call -> assertFailed(call, OutcomeUnknownException.class));
        reads.forEach(call -> assertFailed(call, ClusterReplacedException.class));
        tails.forEach(ReplacedClusterTest::assertEnded);
    }

    @Test
    void laterCallsFailUntilTheOriginalClusterReturns() {
        ClientEngine client = client("a:1");
        world.cluster.members().forEach(ReplacedClusterTest::replace);
        world.pass(seconds(60));

        assertThat(world.failure(world.append(client, "unsent"))).isInstanceOf(ClusterReplacedException.class);
        assertThat(world.failure(client.status(seconds(10)))).isInstanceOf(ClusterReplacedException.class);

        world.cluster.members().forEach(member -> member.reportCluster(world.cluster.id()));
        world.await(world.append(client, "second"));
        assertThat(world.cluster.texts()).containsExactly("first", "second");
    }

    @ParameterizedTest
    @CsvSource({"OTHER_CLUSTER, 1000, 10", "HOST, 1000, 10", "OTHER_CLUSTER, 20000, 100"})
    void replacingOneMemberOfAStoppedClusterFailsCallsAfterATimeout(
            Verdict.Code code, int electionTimeoutMs, int seconds) {
        world.a.stateElectionTimeout(electionTimeoutMs);
        ClientEngine client = client("a:1");
        world.crash(world.a);
        world.b.rejectTemporarily(code);
        world.crash(world.c);
        CompletableFuture<?> read = query(client, /* isAwaited= */ false);

        world.pass(seconds(seconds));
        assertThat(read).isNotDone();
        world.pass(seconds(5));

        assertFailed(read, ClusterReplacedException.class);
    }

    @Test
    void leaderlessSurvivorKeepsOnlyTheStreamsThatItCanFinish() {
        ClientEngine client = client("a:1");
        respondOnlyToPings(world.a);
        Listener following = client.tail(1, true);
        Listener finite = client.tail(1, false);
        CompletableFuture<?> download = client.export().call(id -> new Packet.ExportOpen(id, false), 0);
        world.a.follow(null); // knows no leader
        replace(world.b);
        replace(world.c);

        world.pass(seconds(15));

        assertEnded(following);
        assertThat(finite.poll(Duration.ZERO)).isEmpty();
        assertThat(download).isNotDone();
    }

    @Test
    void shortOutagesBesideAReusedAddressFailNoCall() {
        ClientEngine client = client("a:1");
        replace(world.b);
        world.crash(world.c);
        for (int outage = 0; outage < 4; outage++) {
            world.crash(world.a);
            CompletableFuture<?> read = query(client, /* isAwaited= */ false);
            world.pass(seconds(5));
            world.start(world.a);
            world.pass(seconds(5));

            assertThat(read).isCompleted();
        }
    }

    @Test
    void reusedAddressOfARemovedMemberFailsNoCallDuringALongOutage() {
        ClientEngine client = client("a:1", "b:1");
        world.cluster.remove(world.b);
        world.pass(seconds(2));
        replace(world.b);
        world.crash(world.a);
        world.crash(world.c);
        CompletableFuture<?> read = query(client, /* isAwaited= */ false);

        world.pass(seconds(120));
        world.start(world.a);
        world.pass(seconds(5));

        assertThat(read).isCompleted();
    }
}
