package dev.pando.testkit;

import dev.pando.Member;
import dev.pando.storage.SnapshotStore.Snapshot;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Checks what a witness does outside the Raft core: it serves no caller, and compacts with the others' snapshots. */
final class WitnessChecks {
    private static final long CALL_INTERVAL_NANOS = 1_000_000_000;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final Consumer<Violation> onViolation;

    /** The ids of all snapshots that a full member has had. A copy has the id of its original. */
    private final Set<Long> fullSnapshots = new HashSet<>();

    WitnessChecks(World world, Cluster cluster, ClusterHistory history, Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.onViolation = onViolation;
    }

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

    /** Returns whether each running witness has a snapshot that is at least as new as the leader's. */
    boolean areLogsBounded() {
        long leaderIndex = history.members().stream()
                .filter(MemberHistory::leads)
                .mapToLong(WitnessChecks::snapshotIndex)
                .max()
                .orElse(0);
        return history.members().stream()
                .filter(member -> member.isUp() && member.machine().isWitness())
                .allMatch(witness -> snapshotIndex(witness) >= leaderIndex);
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
