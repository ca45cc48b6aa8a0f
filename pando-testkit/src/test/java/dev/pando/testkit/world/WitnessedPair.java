package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;

import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A simulated cluster for tests: two full members, of which {@code first} leads, and a witness.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members.
 */
final class WitnessedPair {
    /** The options of a member with a raw log, which has no state machines. */
    static final UnaryOperator<RaftOptions> RAW = options -> options.segmentBytes(64 << 10);

    static final UnaryOperator<RaftOptions> WITNESS =
            options -> RAW.apply(options).witness();
    /** A command so large that four of them make a snapshot due. */
    static final String LARGE = "x".repeat(Build.SNAPSHOT_AFTER_BYTES / 4);

    final SimulatedCluster cluster;
    final SimulatedMachine first;
    final SimulatedMachine second;
    final SimulatedMachine witness;

    WitnessedPair(long seed, UnaryOperator<RaftOptions> options) {
        cluster = new SimulatedCluster(seed);
        List<SimulatedMachine> full = cluster.grow(2, options);
        first = full.get(0);
        second = full.get(1);
        witness = addWitness();
    }

    SimulatedMachine addWitness() {
        SimulatedMachine added = cluster.machine();
        added.tune(WITNESS);
        added.start(
                MemberBootstrap.Intent.JOIN,
                new Admission(
                        List.of(first.address()), /* isReplica= */ false, /* replaced= */ null, /* isWitness= */ true));
        cluster.runUntil(added::isReady, 10_000, "the witness's join");
        cluster.runFor(2_000);
        return added;
    }

    /** Writes until two snapshots have fallen due, and gives the witness the time to copy one. */
    void writeTwoSnapshotsWorth() {
        for (int i = 0; i < 8; i++) {
            cluster.await(submit(first, B, LARGE));
        }
        cluster.runFor(8_000);
    }

    static long snapshotIndex(SimulatedMachine machine) {
        return member(machine).status().vitals().storage().snapshotIndex();
    }

    static long logBytes(SimulatedMachine machine) {
        return member(machine).status().vitals().storage().logBytes();
    }
}
