package dev.pando.client;

import static dev.pando.client.ClientWorld.seconds;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.EntryTooLargeException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.admin.AdminOperation;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a client sends queries, assembles their results and handles halted members, on virtual time. */
@Tag("extended")
final class PendingQueriesTest {
    private static final MachineType<String, String> ECHO = new MachineType<>("echo", Codec.strings(), Codec.strings());

    private final ClientWorld world = new ClientWorld();
    private final List<FakeMember> members = List.of(world.a, world.b, world.c);
    private final ClientEngine client = world.connected(world.a);

    private final RemoteQueries<String, String> queries = new RemoteQueries<>(
            ECHO, false, new RemoteQueries.Channel(null, null, client::query, Runnable::run, BlockingGuard.NONE));

    private CompletableFuture<String> read(String query) {
        return queries.readAsync(query, Consistency.LINEARIZABLE);
    }

    private static boolean reportHalt(Connection connection, Packet packet) {
        return packet instanceof Packet.Query query
                && connection.send(0, new Packet.QueryHalted(query.requestId(), 17, "It has halted."));
    }

    private List<Integer> queriesReceived() {
        return members.stream()
                .map(m -> m.receivedPackets(Packet.Query.class).size())
                .toList();
    }

    private void assertHalted(CompletableFuture<String> result) {
        assertThat(world.failure(result))
                .hasMessage("It has halted.")
                .isInstanceOfSatisfying(
                        MachineHaltedException.class,
                        halted -> assertThat(halted.index()).isEqualTo(17));
    }

    @Test
    void aHaltIsThrownAfterEachMemberWasTriedOnce() {
        members.forEach(member -> member.script(PendingQueriesTest::reportHalt));
        assertHalted(read("key"));
        assertThat(queriesReceived()).containsExactly(1, 1, 1);
        assertHalted(read("key"));
        assertThat(queriesReceived()).as("a known halt causes no failover").containsExactlyInAnyOrder(1, 1, 2);
        world.b.clearScript();
        world.pass(seconds(2));
        assertThat(world.await(read("key"))).isEqualTo("key");
    }

    @Test
    void aHaltIsThrownIfTheOtherMembersAreDown() {
        world.a.script(PendingQueriesTest::reportHalt);
        world.crash(world.b);
        world.crash(world.c);
        assertHalted(read("key"));
        assertThat(queriesReceived()).containsExactly(1, 0, 0);
    }

    @Test
    void aHaltDoesNotInterruptAnAdminOperation() {
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Transfer transfer) {
                Packet done = new Packet.Transferred(transfer.requestId(), FakeCluster.TERM + 1, world.b.id());
                world.scheduler.schedule(seconds(5), () -> connection.send(0, done));
                return true;
            }
            return reportHalt(connection, packet);
        });
        CompletableFuture<Void> transfer = client.runAdmin(AdminOperation.transfer(null));
        assertThat(world.await(read("key"))).isEqualTo("key");
        assertThat(transfer).isCompleted();
    }

    @Test
    void aResultThatArrivesSlowlyKeepsTheConnection() {
        String result = "0123456789".repeat(3);
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Query query) {
                for (int i = 0; i < result.length(); i++) {
                    Packet chunk = new Packet.QueryChunk(
                            query.requestId(), result.length(), i, ByteBuffer.wrap(result.getBytes(UTF_8), i, 1));
                    world.scheduler.schedule(seconds(i), () -> connection.send(0, chunk));
                }
            }
            return packet instanceof Packet.Query;
        });
        assertThat(world.await(read("key"))).isEqualTo(result);
        assertThat(queriesReceived()).containsExactly(1, 0, 0);
    }

    @Test
    void aChunkThatDoesNotContinueTheResultIsNotUsed() {
        world.a.script((connection, packet) -> packet instanceof Packet.Query query
                && connection.send(0, new Packet.QueryChunk(query.requestId(), 2, 0, ByteBuffer.allocate(1)))
                && connection.send(0, new Packet.QueryChunk(query.requestId(), 3, 2, ByteBuffer.allocate(1))));
        assertThat(world.await(read("key"))).isEqualTo("key");
    }

    @Test
    void resultWithADuplicateChunkIsNotUsed() {
        world.a.script((connection, packet) -> packet instanceof Packet.Query query
                && Stream.of(0, 1, 1)
                        .allMatch(offset -> connection.send(
                                0, new Packet.QueryChunk(query.requestId(), 3, offset, ByteBuffer.allocate(1)))));

        assertThat(world.await(read("key"))).isEqualTo("key");
    }

    @Test
    void onlyAWindowOfQueriesIsInFlight() {
        world.a.script((connection, packet) -> packet instanceof Packet.Query);
        String query = "x".repeat(1 << 20);
        List<CompletableFuture<String>> results =
                Stream.generate(() -> read(query)).limit(20).toList();
        world.pass(seconds(1));
        assertThat(queriesReceived()).containsExactly(8, 0, 0);
        world.crash(world.a);
        assertThat(results).allMatch(result -> world.await(result).equals(query));
    }

    @Test
    void moreWaitsThanTheWindowHoldsTakeTurnsAndDelayNoOtherQuery() {
        String large = "x".repeat(4 << 10);
        Set<String> unsatisfied = new HashSet<>(Set.of(large, "last"));
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Query query && unsatisfied.contains(new String(query.query(), UTF_8))) {
                world.scheduler.schedule(
                        query.waitMs() * 1_000_000L, () -> connection.send(0, new Packet.QueryNull(query.requestId())));
                return true;
            }
            return false;
        });
        List<CompletableFuture<Optional<String>>> many = Stream.generate(
                        () -> queries.awaitAsync(large, Duration.ofHours(1)))
                .limit(1_200)
                .toList();
        CompletableFuture<Optional<String>> last = queries.awaitAsync("last", Duration.ofHours(1));
        world.pass(seconds(4));

        CompletableFuture<String> read = read("key");
        CompletableFuture<Optional<String>> once = queries.awaitAsync("key", Duration.ZERO);
        world.pass(seconds(1) / 10);
        assertThat(read).isCompletedWithValue("key");
        assertThat(once).isCompletedWithValue(Optional.of("key"));

        unsatisfied.remove("last");
        world.pass(seconds(4));
        assertThat(last).isCompletedWithValue(Optional.of("last"));
        assertThat(many).noneMatch(CompletableFuture::isDone);
        assertThat(queriesReceived().subList(1, 3)).as("no failover").containsExactly(0, 0);
    }

    @Test
    void anOversizedQueryIsNotSent() {
        int tooLarge = Packet.Query.maxBytes(FakeMember.MAX_ENTRY_BYTES) + 1;
        assertThat(world.failure(read("x".repeat(tooLarge)))).isInstanceOf(EntryTooLargeException.class);
        assertThat(world.await(read("key"))).isEqualTo("key");
        assertThat(queriesReceived()).containsExactly(1, 0, 0);
    }
}
