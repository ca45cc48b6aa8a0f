package dev.pando.runtime.statemachine;

import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.runtime.snapshot.AppliedState;

/**
 * Halts the state machines that have diverged, so that no restart ends the halt. A state can be wrong long before a
 * result shows it, so the record covers every snapshot that this member has taken. The member takes none during a halt,
 * so a later snapshot is another member's, and ends the halt. Runs on the state machine loop.
 */
final class DivergenceHalts {
    private final NodeResources resources;
    private final HostedMachines machines;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;
    private final Runnable restartFeed;

    /** @param restartFeed stops applying entries, and continues unless a divergence is being recorded */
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

    /** Stops serving at once, and reports the halt when its record is on disk. */
    void halt(ResultChecksums instance, String message) {
        int id = MachineIds.of(instance.machine());
        HostedMachine<?, ?> machine = machines.get(id);
        Halt earlier = halts.of(id);
        AppliedState state = machines.state();
        if (machine == null || machine.checksums() != instance || state == null) {
            return;
        }
        if (instance.isWrong() || (earlier != null && earlier.awaitsSnapshot())) {
            return;
        }
        instance.markWrong();
        long index = Math.max(state.index(), snapshots.latestIndex());
        Halt halt = new Halt(id, instance.machine(), index, Halt.Reason.DIVERGED, message + " " + Halt.REPAIR, null);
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

    /** Also holds while a restarted member has not loaded its state machines. Called by any thread. */
    boolean isSnapshotWrong() {
        IdentityStore identity = resources.identity();
        return halts.isAnyStateWrong()
                || identity.wrongSnapshots().keySet().stream()
                        .anyMatch(id ->
                                identity.isSnapshotWrong(id, snapshots.coveredIndex()) && !machines.isRetired(id));
    }
}
