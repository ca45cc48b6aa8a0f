package dev.pando.client;

import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.OutcomeUnknownException;
import dev.pando.internal.call.BufferedListener;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal.Code;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How soon a client leaves an unresponsive, leaderless or removed member, and when it stays. */
@Tag("extended")
class SelfHealingTest {
    private final ClientWorld world = new ClientWorld();
    private long electionTimeoutNanos = seconds(1);

    /** Connects to member a. An election timeout of 0 is an older member's, which states none. */
    private ClientEngine connect(int electionTimeoutMs) {
        world.cluster.members().forEach(member -> member.stateElectionTimeout(electionTimeoutMs));
        if (electionTimeoutMs != 0) {
            electionTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs);
        }
        ClientEngine client = world.connected(world.a);
        world.pass(5 * electionTimeoutNanos + world.random.nextLong(electionTimeoutNanos));
        return client;
    }

    private static void swallowAllButPings(FakeMember member) {
        member.script((connection, packet) -> !(packet instanceof Packet.Status));
    }

    /** Lets two election timeouts pass, of which member a needs the first to notice that its leader is gone. */
    private void loseLeader() {
        swallowAllButPings(world.a);
        world.pass(electionTimeoutNanos);
        world.a.follow(null);
        world.pass(electionTimeoutNanos);
    }

    private List<Integer> connections() {
        return List.of(world.a.connections(), world.b.connections(), world.c.connections());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 1000, 2000})
    void pendingCallsLeaveAnUnresponsiveMemberWithinTwoElectionTimeouts(int electionTimeoutMs) {
        ClientEngine client = connect(electionTimeoutMs);
        world.network.cutBoth("client", "a");

        CompletableFuture<Appended> append = world.append(client, "0");
        CompletableFuture<Packet.StatusReply> status = client.status(seconds(60));
        world.pass(2 * electionTimeoutNanos);

        assertThat(append).isCompletedWithValue(new Appended(2, FakeCluster.TERM));
        assertThat(status).isCompletedWithValueMatching(reply -> reply.self().equals(world.b.id()));
    }

    @Test
    void aPauseShorterThanTheElectionTimeoutIsNoReasonToLeave() {
        ClientEngine client = connect(8000);
        world.network.cutBoth("client", "a");
        CompletableFuture<Packet.StatusReply> status = client.status(seconds(60));
        world.pass(seconds(7));

        world.network.healAll();

        assertThat(world.await(status).self()).isEqualTo(world.a.id());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 2000})
    void aTailLeavesAnUnresponsiveMemberWithinTwoElectionTimeouts(int electionTimeoutMs) {
        BufferedListener tail = connect(electionTimeoutMs).tail(1, true);
        world.pass(3 * electionTimeoutNanos);
        world.network.cutBoth("client", "a");
        world.cluster.addData(1, 10);

        world.pass(2 * electionTimeoutNanos);

        assertThat(tail.poll(Duration.ZERO).map(Entry::index)).contains(1L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 2000})
    void callsAndTailsLeaveALeaderlessMemberWithinTwoElectionTimeouts(int electionTimeoutMs) {
        ClientEngine client = connect(electionTimeoutMs);
        world.network.cutBoth("client", "b");
        swallowAllButPings(world.a);
        BufferedListener tail = client.tail(1, true);
        CompletableFuture<Appended> append = world.append(client, "0");

        loseLeader();

        assertThat(append).isCompletedWithValue(new Appended(2, FakeCluster.TERM));
        assertThat(tail.poll(Duration.ZERO).map(Entry::index)).contains(1L);
        assertThat(connections()).containsExactly(0, 0, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerThatCannotForwardIsLeftWithinTwoElectionTimeouts(boolean rejects) {
        world.a.follow(world.b);
        ClientEngine client = connect(1000);
        world.a.script((connection, packet) -> {
            if (rejects && packet instanceof Packet.ReadIndex read) {
                connection.send(0, new Packet.Refused(read.requestId(), FakeMember.refusal(Code.NO_LEADER)));
            }
            return !(packet instanceof Packet.Status);
        });

        CompletableFuture<Appended> append = world.append(client, "0");
        world.pass(2 * electionTimeoutNanos);

        assertThat(append).isCompletedWithValue(new Appended(2, FakeCluster.TERM));
    }

    @Test
    void aQuietTailStaysWithAFollowerThatReachesItsLeader() {
        world.a.follow(world.b);
        world.a.script((connection, packet) -> packet instanceof Packet.ReadIndex read
                && connection.send(0, new Packet.ReadIndexReply(read.requestId(), 0)));

        connect(1000).tail(1, true);
        world.pass(seconds(60));

        assertThat(List.of(world.a.handshakes(), world.b.handshakes(), world.c.handshakes()))
                .containsExactly(2L, 0L, 0L);
    }

    @Test
    void aClusterWithoutALeaderIsStillReadAndIsProbedSparingly() {
        world.cluster.members().forEach(member -> member.follow(null));
        world.cluster.addData(1, 10);
        ClientEngine client = connect(100);
        BufferedListener tail = client.tail(1, true);

        world.pass(seconds(60));

        assertThat(tail.poll(Duration.ZERO).map(Entry::index)).contains(1L);
        assertThat(world.await(client.status(seconds(1))).self()).isEqualTo(world.a.id());
        assertThat(world.a.handshakes()).isEqualTo(2);
        assertThat(world.b.handshakes()).isLessThan(140); // once a second for each of the two connections

        world.c.follow(world.c);
        world.pass(seconds(2));
        assertThat(connections()).containsExactly(0, 0, 2);
    }

    @Test
    void aNewClientCanAskALeaderlessMemberForItsStatus() {
        world.a.follow(null);
        ClientEngine client = world.connected(world.a);
        world.pass(seconds(1) / 2);

        assertThat(world.await(client.status(seconds(1))).self()).isEqualTo(world.a.id());
    }

    @Test
    void anUnresponsiveAddressCostsLessThanTwoElectionTimeouts() {
        ClientEngine client = connect(100);
        world.network.cutBoth("client", "b");
        world.crash(world.a);

        CompletableFuture<Packet.StatusReply> status = client.status(seconds(60));
        world.pass(2 * electionTimeoutNanos);

        assertThat(status).isCompletedWithValueMatching(reply -> reply.self().equals(world.c.id()));
    }

    @Test
    void aDistantClientStaysThoughARoundTripExceedsTheElectionTimeout() {
        world.network.delays("client", "a", seconds(1) / 5, seconds(1) / 5);
        world.network.delays("a", "client", seconds(1) / 5, seconds(1) / 5);

        connect(50).tail(1, true);
        world.pass(seconds(60));

        assertThat(connections()).containsExactly(2, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crash", "hang", "linger"})
    void anIdleClientSurvivesTheReplacementOfEveryMember(String howTheyGo) {
        ClientEngine client = connect(1000);
        for (FakeMember old : world.cluster.members()) {
            world.member(world.cluster, "new-" + ClientWorld.host(old));
            world.cluster.remove(old);
            switch (howTheyGo) {
                case "crash" -> world.crash(old);
                case "hang" -> world.network.cutBoth("client", ClientWorld.host(old));
                default -> swallowAllButPings(old);
            }
            world.pass(seconds(3));
        }

        CompletableFuture<Appended> append = world.append(client, "0");
        world.pass(seconds(1) / 10);

        assertThat(append).isCompletedWithValue(new Appended(2, FakeCluster.TERM));
    }

    @Test
    void aRemovedMemberIsPassedOverThoughItsAddressIsConfigured() {
        ClientEngine client = world.engine("a:1", "b:1", "c:1");
        world.await(client.status(seconds(1)));
        world.cluster.remove(world.b);
        world.pass(seconds(1));

        world.crash(world.a);

        assertThat(world.await(client.status(seconds(1))).self()).isEqualTo(world.c.id());
        assertThat(world.b.handshakes()).isOne(); // when the client chose its cluster
    }

    @Test
    void anIdleClientPingsAtMostTwiceASecond() {
        connect(50);
        AtomicInteger packets = new AtomicInteger();
        world.a.script((connection, packet) -> packets.incrementAndGet() < 0);

        world.pass(seconds(60));

        assertThat(packets).hasValueBetween(119, 121);
    }

    @Test
    void aRetryOfAnUnconfirmedLeaveAsksTheSameMember() {
        ClientEngine client = connect(1000);
        world.a.script((connection, packet) -> true);
        assertThat(world.failure(client.leave())).isInstanceOf(OutcomeUnknownException.class);
        assertThat(world.await(client.status(seconds(1))).self()).isEqualTo(world.b.id());
        world.a.clearScript();

        world.await(client.leave());

        assertThat(world.cluster.members()).containsExactly(world.b, world.c);
    }

    @Test
    void aFailoverWhileIdleDoesNotChangeWhichMemberIsAskedToLeave() {
        ClientEngine client = connect(1000);
        world.a.dropConnections();
        world.pass(seconds(1));
        assertThat(connections()).containsExactly(0, 1, 0);

        world.await(client.leave());

        assertThat(world.cluster.members()).containsExactly(world.b, world.c);
    }
}
