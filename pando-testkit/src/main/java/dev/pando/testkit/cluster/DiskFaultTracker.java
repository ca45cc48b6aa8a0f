package dev.pando.testkit.cluster;

import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.ResultsFiles;
import dev.pando.testkit.world.SimulatedMachine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks injected disk faults, in order to decide whether they explain a member's failure. */
public final class DiskFaultTracker {
    private final ClusterHistory history;
    private final SituationCounter reached;

    /**
     * Machines with a failing or full disk since their member last started successfully. The member may stop, and is
     * then restarted.
     */
    private final Set<SimulatedMachine> failing = new HashSet<>();

    private final Set<SimulatedMachine> full = new HashSet<>();

    /**
     * The number of unrepaired corruptions on each machine; absent if there are none. The member may stop, and may
     * permanently refuse to start.
     */
    private final Map<SimulatedMachine, Integer> corruptionCounts = new HashMap<>();

    private final Set<SimulatedMachine> everCorrupted = new HashSet<>();

    /** The corrupted snapshot files, the latest of which may still be in use. */
    private final Map<SimulatedMachine, Set<Path>> corruptSnapshots = new HashMap<>();

    /** Machines on which only snapshots are corrupt. */
    private final Set<SimulatedMachine> onlySnapshotsCorrupt = new HashSet<>();

    /** When each disk failure was first observed. */
    private final Map<SimulatedMachine, Long> failedSince = new HashMap<>();

    DiskFaultTracker(ClusterHistory history, SituationCounter reached) {
        this.reached = reached;
        this.history = history;
    }

    /** Records that a write, fsync or read on the machine is about to fail. */
    public void noteFailing(SimulatedMachine machine) {
        failing.add(machine);
    }

    /** Records that the machine's disk is full, or has space again. */
    public void noteFull(SimulatedMachine machine, boolean isFull) {
        if (isFull) {
            full.add(machine);
            failing.add(machine);
        } else {
            full.remove(machine);
        }
    }

    boolean isFull(SimulatedMachine machine) {
        return full.contains(machine);
    }

    /** Records that a file on the machine is about to be corrupted. */
    public void noteCorruption(SimulatedMachine machine, Path file) {
        history.suspect(machine);
        everCorrupted.add(machine);
        corruptionCounts.merge(machine, 1, Integer::sum);
        boolean isCheckpointFile = file.toString().endsWith(".file");
        reached.reachedIf(isCheckpointFile, Situation.CHECKPOINT_FILE_CORRUPTED);
        if (isCheckpointFile || file.toString().endsWith(".snapshot")) {
            corruptSnapshots.computeIfAbsent(machine, m -> new HashSet<>()).add(file);
        } else {
            onlySnapshotsCorrupt.remove(machine);
        }
    }

    boolean hasCorruption(SimulatedMachine machine) {
        return corruptionCounts.containsKey(machine);
    }

    /**
     * Returns whether the machine ever had corruption. A crash can bring back an obsolete corrupt file that had been
     * deleted.
     */
    public boolean wasCorrupted(SimulatedMachine machine) {
        return everCorrupted.contains(machine);
    }

    /** Returns whether the machine's disk is failing, full or corrupt. */
    public boolean hasTrouble(SimulatedMachine machine) {
        return failing.contains(machine) || hasCorruption(machine);
    }

    /** Called when the machine's member has started. */
    void started(SimulatedMachine machine) {
        if (!full.contains(machine)) {
            failing.remove(machine);
        }
    }

    void ended(SimulatedMachine machine) {
        failedSince.remove(machine);
    }

    /** Called after a startup repair of the log, which does not check snapshots. */
    void repaired(SimulatedMachine machine) {
        onlySnapshotsCorrupt.add(machine);
        recheckSnapshots(machine);
    }

    /** If only snapshots are corrupt, checks which still exist: a corrupt one can be replaced without any event. */
    private void recheckSnapshots(SimulatedMachine machine) {
        if (onlySnapshotsCorrupt.contains(machine)) {
            Set<Path> left = corruptSnapshots.computeIfAbsent(machine, m -> new HashSet<>());
            left.retainAll(machine.disk().files().keySet());
            corruptionCounts.put(machine, left.size());
            clearIfRepaired(machine);
        }
    }

    private void clearIfRepaired(SimulatedMachine machine) {
        if (corruptionCounts.getOrDefault(machine, 0) == 0) {
            corruptionCounts.remove(machine);
            corruptSnapshots.remove(machine);
            onlySnapshotsCorrupt.remove(machine);
            history.markIntact(machine);
        }
    }

    /** Called after one online repair. Any further corruption may be in the same file, or not yet detected. */
    void repairedOne(SimulatedMachine machine) {
        corruptionCounts.computeIfPresent(machine, (m, count) -> count - 1);
        clearIfRepaired(machine);
    }

    /** Returns whether the disk failed so long ago that the member must have stopped. Call it periodically. */
    boolean isFailureOverdue(SimulatedMachine machine, long nowNanos, long timeoutNanos) {
        recheckSnapshots(machine);
        Path failed = machine.disk().failed();
        // A segment that is being preallocated holds no data yet, so its failure only surfaces at the next write.
        // Recorded results are only evidence for a later replay, so a member continues without them.
        if (failed == null || failed.toString().endsWith(".new") || ResultsFiles.isOne(failed)) {
            failedSince.remove(machine);
            return false;
        }
        return nowNanos - failedSince.computeIfAbsent(machine, m -> nowNanos) > timeoutNanos;
    }
}
