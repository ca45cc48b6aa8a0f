package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static dev.pando.testkit.world.WitnessedPair.snapshotIndex;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.client.ThreadlessClient;
import dev.pando.internal.service.BlockingSnapshots;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose snapshots block commands take them one after the other, and clients use the other members. */
@Tag("extended")
final class SnapshotTurnsTest {
    private static final MachineType<String, Long> COUNTER = new MachineType<>("count", Codec.strings(), Codec.longs());
    private static final int DUE_BYTES = 60_000;
    private static final String LARGE = "x".repeat(DUE_BYTES);
    private static final long MAX_CALL_MS = 1_000;

    private SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private long snapshotMs = 8_000;
    private int writing;
    private int mostWriting;
    private int written;

    private final class Counter implements StateMachine<String, Long> {
        private long count;

        @Override
        public Long apply(CommandContext context, String command) {
            count++;
            return count;
        }

        @Override
        public Long query(String query) {
            return count;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            writing++;
            mostWriting = Math.max(mostWriting, writing);
            cluster.block(snapshotMs);
            writing--;
            written++;
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private final class MarkedFactory implements Supplier<Counter>, BlockingSnapshots {
        @Override
        public Counter get() {
            return new Counter();
        }
    }

    /** Makes one call after the other. It runs in callbacks, because the test's own code waits during a snapshot. */
    private final class Caller {
        private final Supplier<CompletableFuture<Long>> call;
        private final List<Long> results = new ArrayList<>();
        private final List<Throwable> failures = new ArrayList<>();
        private long longestMs;

        Caller(Supplier<CompletableFuture<Long>> call) {
            this.call = call;
            callNext();
        }

        private void callNext() {
            long startMs = cluster.nowMillis();
            CompletableFuture<?> unused = call.get().whenComplete((result, failure) -> {
                longestMs = Math.max(longestMs, cluster.nowMillis() - startMs);
                if (failure == null) {
                    results.add(result);
                } else {
                    failures.add(failure);
                }
                cluster.schedule(100, this::callNext);
            });
        }

        void assertServedThroughout() {
            int before = results.size();
            cluster.runFor(MAX_CALL_MS);
            assertThat(results).hasSizeGreaterThan(before).isSorted();
            assertThat(failures).isEmpty();
            assertThat(longestMs).isLessThan(MAX_CALL_MS);
        }
    }

    private RaftOptions withTurns(RaftOptions options) {
        return withPolicy(options).machine(COUNTER, new MarkedFactory());
    }

    /** A release that does not know of turns. */
    private RaftOptions withoutTurns(RaftOptions options) {
        return withPolicy(options).machine(COUNTER, () -> new Counter());
    }

    private static RaftOptions withPolicy(RaftOptions options) {
        return options.segmentBytes(256 << 10).compaction(situation -> situation.logBytes() >= DUE_BYTES);
    }

    private List<SimulatedMachine> grow(int members) {
        List<SimulatedMachine> all = cluster.grow(members, this::withTurns);
        cluster.runFor(2_000);
        return all;
    }

    private ThreadlessClient clientOf(SimulatedMachine host) {
        List<ThreadlessClient> clients = new ArrayList<>();
        SeededRandom random = new SeededRandom(cluster.machines().size());
        cluster.machine()
                .startClient((loop, transport) ->
                        clients.add(new ThreadlessClient(loop, transport, random, List.of(host.address()))));
        return clients.get(0);
    }

    private Caller submitThrough(SimulatedMachine host) {
        ThreadlessClient client = clientOf(host);
        return new Caller(() -> client.submit(COUNTER, ""));
    }

    private void makeSnapshotDue() {
        CompletableFuture<Long> unused =
                member(cluster.leader()).machine(COUNTER).submitAsync(LARGE);
    }

    private void awaitWritten(int count, long withinMs) {
        cluster.runUntil(() -> written == count, withinMs, count + " snapshots");
    }

    /** The shorter snapshot does not count as stuck, so the leader writes it without transferring leadership. */
    @ParameterizedTest
    @ValueSource(longs = {4_000, 8_000})
    void clientsOfEveryMemberAreServedWhileAllTakeTheirSnapshots(long durationMs) {
        snapshotMs = durationMs;
        List<SimulatedMachine> all = grow(3);
        List<Caller> callers = new ArrayList<>();
        for (SimulatedMachine host : all) {
            callers.add(submitThrough(host));
            ThreadlessClient reader = clientOf(host);
            callers.add(new Caller(() -> reader.read(COUNTER, "", Consistency.LINEARIZABLE)));
        }
        cluster.runFor(1_000);

        makeSnapshotDue();
        awaitWritten(3, 3 * durationMs + 2_000);

        callers.forEach(Caller::assertServedThroughout);
        assertThat(mostWriting).isEqualTo(1);
        assertThat(all).allMatch(host -> snapshotIndex(host) > 0);
    }

    @Test
    void twoMembersWithAWitnessServeAClientInTurn() {
        WitnessedPair pair = new WitnessedPair(/* seed= */ 1, this::withTurns);
        cluster = pair.cluster;
        Caller caller = submitThrough(pair.first);
        cluster.runFor(1_000);

        makeSnapshotDue();
        awaitWritten(2, 2 * snapshotMs + 2_000);

        caller.assertServedThroughout();
        assertThat(mostWriting).isEqualTo(1);
    }

    @Test
    void soleMemberTakesItsSnapshotAtOnceAndKeepsItsClient() {
        snapshotMs = 3_000;
        Caller caller = submitThrough(grow(1).get(0));
        cluster.runFor(1_000);

        makeSnapshotDue();
        awaitWritten(1, snapshotMs + 100);
        cluster.runFor(1_000);

        assertThat(caller.failures).isEmpty();
        assertThat(caller.longestMs).isBetween(snapshotMs - 200, snapshotMs + 100);
    }

    @Test
    void memberThatIsDownDelaysNoOther() {
        grow(3).get(2).kill();

        makeSnapshotDue();
        awaitWritten(2, 2 * snapshotMs + 2_000);

        assertThat(mostWriting).isEqualTo(1);
    }

    @Test
    void fastSnapshotsFollowEachOtherWithoutAnElection() {
        snapshotMs = 0;
        List<SimulatedMachine> all = grow(3);
        long term = member(all.get(0)).status().term();

        for (int round = 1; round <= 5; round++) {
            makeSnapshotDue();
            awaitWritten(3 * round, 100);
            cluster.runFor(100);
        }

        assertThat(member(all.get(0)).status().term()).isEqualTo(term);
    }

    @Test
    void explicitCompactionDoesNotWaitAndReplacesTheAutomaticSnapshot() {
        snapshotMs = 2_000;
        SimulatedMachine last = grow(3).get(2);

        makeSnapshotDue();
        cluster.schedule(500, () -> {
            CompletableFuture<?> unused = member(last).compactAsync();
        });
        cluster.runFor(15_000);

        assertThat(mostWriting).isEqualTo(2);
        assertThat(written).isEqualTo(3);
    }

    @Test
    void snapshotThatHangsDelaysTheOthersByTwoMinutes() {
        snapshotMs = 200_000;
        grow(3);
        List<Integer> writtenOverTime = new ArrayList<>();

        makeSnapshotDue();
        cluster.schedule(1_000, () -> snapshotMs = 0);
        cluster.schedule(119_000, () -> writtenOverTime.add(written));
        cluster.schedule(122_000, () -> writtenOverTime.add(written));
        awaitWritten(3, 201_000);

        assertThat(writtenOverTime).containsExactly(0, 2);
    }

    @Test
    void memberWithoutALeaderWaitsForTenMinutes() {
        snapshotMs = 2_000;
        List<SimulatedMachine> all = grow(2);

        makeSnapshotDue();
        cluster.schedule(1_000, () -> cluster.cutOff(all.get(1), List.of(all.get(0))));
        cluster.runFor(590_000);
        assertThat(written).isEqualTo(1);

        awaitWritten(2, 15_000);
    }

    @Test
    void followersOfALeaderThatGrantsNoTurnsDoNotWait() {
        snapshotMs = 0;
        List<SimulatedMachine> all = cluster.grow(3, this::withoutTurns);
        cluster.restart(all.get(1), this::withTurns);
        cluster.restart(all.get(2), this::withTurns);
        cluster.runFor(2_000);
        assertThat(cluster.leader()).isSameAs(all.get(0));

        makeSnapshotDue();

        awaitWritten(3, 200);
    }
}
