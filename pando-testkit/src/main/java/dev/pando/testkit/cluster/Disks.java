package dev.pando.testkit.cluster;

import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.world.Machine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Tracks injected disk faults, in order to decide whether they explain a member's failure. */
public final class Disks {
    private final ClusterHistory history;

    /**
     * Machines with a failing or full disk since their member last started successfully. The member may stop, and is
     * then restarted.
     */
    private final Set<Machine> failing = new HashSet<>();

    private final Set<Machine> full = new HashSet<>();

    /**
     * The number of unrepaired corruptions on each machine; absent if there are none. The member may stop, and may
     * permanently refuse to start.
     */
    private final Map<Machine, Integer> damages = new HashMap<>();

    private final Set<Machine> onceDamaged = new HashSet<>();

    /** The corrupted snapshot files, the latest of which may still be in use. */
    private final Map<Machine, Set<Path>> damagedSnapshots = new HashMap<>();

    /** Machines on which only snapshots are corrupt. */
    private final Set<Machine> snapshotsAlone = new HashSet<>();

    /** When each disk failure was first observed. */
    private final Map<Machine, Long> failedSince = new HashMap<>();

    Disks(ClusterHistory history) {
        this.history = history;
    }

    /** Records that a write, fsync or read on the machine is about to fail. */
    public void noteFailing(Machine machine) {
        failing.add(machine);
    }

    /** Records that the machine's disk is full, or has space again. */
    public void noteFull(Machine machine, boolean isFull) {
        if (isFull) {
            full.add(machine);
            failing.add(machine);
        } else {
            full.remove(machine);
        }
    }

    boolean isFull(Machine machine) {
        return full.contains(machine);
    }

    /** Records that a file on the machine is about to be corrupted. */
    public void noteDamage(Machine machine, Path file) {
        history.suspect(machine);
        onceDamaged.add(machine);
        damages.merge(machine, 1, Integer::sum);
        if (file.toString().endsWith(".snapshot")) {
            damagedSnapshots.computeIfAbsent(machine, m -> new HashSet<>()).add(file);
        } else {
            snapshotsAlone.remove(machine);
        }
    }

    boolean hasDamage(Machine machine) {
        return damages.containsKey(machine);
    }

    /**
     * Returns whether the machine ever had corruption. A crash can bring back an obsolete corrupt file that had been
     * deleted.
     */
    boolean wasDamaged(Machine machine) {
        return onceDamaged.contains(machine);
    }

    boolean hasTrouble(Machine machine) {
        return failing.contains(machine) || hasDamage(machine);
    }

    /** Called when the machine's member has started. */
    void started(Machine machine) {
        if (!full.contains(machine)) {
            failing.remove(machine);
        }
    }

    void ended(Machine machine) {
        failedSince.remove(machine);
    }

    /** Called after a startup repair of the log, which does not check snapshots. */
    void mended(Machine machine) {
        snapshotsAlone.add(machine);
        lookForSnapshots(machine);
    }

    /** If only snapshots are corrupt, checks which still exist: a corrupt one can be replaced without any event. */
    private void lookForSnapshots(Machine machine) {
        if (snapshotsAlone.contains(machine)) {
            Set<Path> left = damagedSnapshots.computeIfAbsent(machine, m -> new HashSet<>());
            left.retainAll(machine.disk().files().keySet());
            damages.put(machine, left.size());
            lookWhetherWhole(machine);
        }
    }

    private void lookWhetherWhole(Machine machine) {
        if (damages.getOrDefault(machine, 0) == 0) {
            damages.remove(machine);
            damagedSnapshots.remove(machine);
            snapshotsAlone.remove(machine);
            history.isWhole(machine);
        }
    }

    /** Called after one online repair. Any further corruption may be in the same file, or not yet detected. */
    void mendedOne(Machine machine) {
        damages.computeIfPresent(machine, (m, count) -> count - 1);
        lookWhetherWhole(machine);
    }

    /** Returns whether the disk failed so long ago that the member must have stopped. Call it periodically. */
    boolean isFailureOverdue(Machine machine, long nowNanos, long patienceNanos) {
        lookForSnapshots(machine);
        Path failed = machine.disk().failed();
        // A segment that is being preallocated holds no data yet, so its failure only surfaces at the next write.
        if (failed == null || failed.toString().endsWith(".new")) {
            failedSince.remove(machine);
            return false;
        }
        return nowNanos - failedSince.computeIfAbsent(machine, m -> nowNanos) > patienceNanos;
    }
}
