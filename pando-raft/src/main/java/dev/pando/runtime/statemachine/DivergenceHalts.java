package dev.pando.runtime.statemachine;

import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.runtime.snapshot.AppliedState;

/**
 * {@linkplain Halt Halts} a state machine that has <em>diverged</em>: its results differ from those on the other
 * members. A restart must not end such a halt, so the divergence is first recorded in the member's identity file.
 *
 * <p>A state can be wrong long before a result shows it, so the record marks every snapshot that this member has taken
 * as wrong. A halted member takes no snapshot. Any later snapshot is therefore a copy from another member, and ends the
 * halt. Runs on the state machine loop.
 */
final class DivergenceHalts {
    private final NodeResources resources;
    private final HostedMachines machines;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;
    private final Runnable restartFeed;

    /**
     * @param restartFeed stops the flow of entries to the state machines, and starts it again unless a divergence is
     *     being recorded
     */
    DivergenceHalts(
            NodeResources resources,
            HostedMachines machines,
            HaltController halts,
            SnapshotScheduler snapshots,
            Runnable restartFeed) {
        this.resources = resources;
        this.machines = machines;
        this.halts = halts;
        this.snapshots = snapshots;
        this.restartFeed = restartFeed;
    }

    /**
     * Stops serving at once, and reports the halt when its record is on disk.
     *
     * @param checksums the result checksums of the instance that has diverged
     */
    void halt(ResultChecksums checksums, String message) {
        int id = MachineIds.of(checksums.machine());
        HostedMachine<?, ?> machine = machines.get(id);
        Halt earlier = halts.of(id);
        AppliedState state = machines.state();
        if (machine == null || machine.checksums() != checksums || state == null) {
            return; // that instance is no longer in service
        }
        boolean isAlreadyKnown = checksums.isWrong() || (earlier != null && earlier.awaitsSnapshot());
        if (isAlreadyKnown) {
            return;
        }
        checksums.markWrong();
        long index = Math.max(state.index(), snapshots.latestIndex());
        Halt halt = new Halt(id, checksums.machine(), index, Halt.Reason.DIVERGED, message + " " + Halt.REPAIR, null);
        halts.beginRecording();
        restartFeed.run();
        Runnable onRecorded = () -> resources.loops().machines.execute(() -> recorded(halt));
        resources.loops().node.execute(() -> resources.identity().snapshotIsWrong(id, index, onRecorded));
    }

    private void recorded(Halt halt) {
        halts.delayRepair();
        snapshots.resumeChecks();
        halts.add(halt);
        halts.endRecording();
        machines.withholdWrongResults();
        restartFeed.run();
    }

    /** Returns whether this member's snapshot may hold a wrong state. Called by any thread. */
    boolean isSnapshotWrong() {
        if (halts.isAnyStateWrong()) {
            return true;
        }
        // A restarted member has no halts until it has loaded its state machines, so the stored record counts too.
        IdentityStore identity = resources.identity();
        return identity.wrongSnapshots().keySet().stream()
                .anyMatch(id -> identity.isSnapshotWrong(id, snapshots.coveredIndex()) && !machines.isRetired(id));
    }
}
