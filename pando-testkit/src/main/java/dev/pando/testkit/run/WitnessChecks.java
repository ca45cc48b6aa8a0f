package dev.pando.testkit.run;

import dev.pando.Member;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks what a witness does outside the Raft core. A witness votes and stores the log, but unlike a full member it
 * runs no state machine. It must therefore reject an application's calls, and can compact its log only by copying a
 * full member's snapshot. {@link ClusterRun} calls this class on the simulation's thread.
 */
final class WitnessChecks {
    private static final long CALL_INTERVAL_NANOS = 1_000_000_000;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final long segmentBytes;
    private final Consumer<Violation> onViolation;

    /** The ids of all snapshots that a full member has had. A copy has the id of its original. */
    private final Set<Long> fullSnapshots = new HashSet<>();

    WitnessChecks(
            World world, Cluster cluster, ClusterHistory history, long segmentBytes, Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.segmentBytes = segmentBytes;
        this.onViolation = onViolation;
    }

    /** Returns whether the current leader is a witness. */
    boolean isLeading() {
        SimulatedMachine leader = cluster.leader();
        return leader != null && leader.isWitness();
    }

    /** Checks that a witness has only copies of snapshots. Call it after each task, so that it sees every original. */
    void checkSnapshots() {
        for (MemberHistory member : history.members()) {
            Snapshot snapshot = member.snapshot();
            if (snapshot == null) {
                continue;
            }
            if (!member.machine().isWitness()) {
                fullSnapshots.add(snapshot.id());
            } else if (!fullSnapshots.contains(snapshot.id())) {
                throw new Violation("WitnessCopiesSnapshots", member + " has a snapshot of its own: " + snapshot);
            }
        }
    }

    /** Returns whether each running witness has compacted its log about as far as the leader. */
    boolean areLogsBounded() {
        SimulatedMachine machine = cluster.leader();
        MemberHistory leader = machine == null ? null : history.on(machine);
        if (leader == null) {
            return false;
        }
        return history.members().stream()
                .filter(member -> member.isUp() && member.machine().isWitness())
                .allMatch(witness -> hasCompactedLike(witness, leader));
    }

    /**
     * Measures the entries that the leader has compacted and the witness still has. Some may remain, because a member
     * deletes only whole segments, and a segment may exceed its size by one entry.
     */
    private boolean hasCompactedLike(MemberHistory witness, MemberHistory leader) {
        LongSummaryStatistics excessBytes = history.committed().stream()
                .limit(leader.baseIndex())
                .skip(witness.baseIndex())
                .mapToLong(entry -> LogEntry.HEADER_BYTES + entry.payload().length)
                .summaryStatistics();
        long largestEntryBytes = Math.max(0, excessBytes.getMax());
        long allowedBytes = segmentBytes + largestEntryBytes;
        return snapshotIndex(witness) >= snapshotIndex(leader) && excessBytes.getSum() <= allowedBytes;
    }

    private static long snapshotIndex(MemberHistory member) {
        Snapshot snapshot = member.snapshot();
        return snapshot == null ? 0 : snapshot.point().index();
    }

    /** Makes an application's calls on a witness for as long as it runs. None may succeed. */
    void callPeriodically(SimulatedMachine machine, Member witness) {
        world.time().schedule(CALL_INTERVAL_NANOS, () -> {
            if (machine.member() == witness) {
                expectRejection(machine, "an append", () -> witness.log().appendAsync(new byte[0]));
                expectRejection(machine, "a read barrier", () -> witness.sync().barrierAsync());
                callPeriodically(machine, witness);
            }
        });
    }

    private void expectRejection(SimulatedMachine machine, String what, Supplier<CompletableFuture<?>> call) {
        try {
            CompletableFuture<?> unused = call.get();
        } catch (IllegalStateException rejected) {
            return;
        }
        onViolation.accept(new Violation("WitnessServesNothing", "the witness on " + machine + " accepted " + what));
    }
}
