package dev.pando.runtime.statemachine.remedy;

import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.Postponement;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * When a state machine {@linkplain Halt halts} at an entry, an operator can ask to skip that entry, or to postpone the
 * deadline that failed there. The <em>request</em> is a later entry in the log, and the failed entry is its
 * <em>target</em>. This class applies such requests. What it does depends on how far this member has come:
 *
 * <ul>
 *   <li>If the state machine is halted at the target, it resumes.
 *   <li>If it has applied the target, for example with corrected code, it is rebuilt from the snapshot and the log,
 *       this time with the request in force.
 *   <li>If the snapshot already includes the target, the request is <em>late</em>. The state machine halts at the
 *       request until it gets another member's snapshot.
 * </ul>
 *
 * <p>A request whose target is an earlier request <em>withdraws</em> that one. This is the way out if the earlier one
 * was late on all members. Runs on the state machine loop.
 *
 * <p>Until a member with corrected code reaches the request, its local reads can show the target's effect.
 */
public final class SkipApplier {
    private final MemberLogger log;
    private final LogStore store;
    private final HostedMachines machines;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;

    /** The last entry that is on this member's disk. Written by the node's loop. */
    private volatile long durableIndex;

    private boolean isWaiting;

    /** The target of each request that this process has applied, by the request's index. They are few. */
    private final NavigableMap<Long, Long> targets = new TreeMap<>();

    public SkipApplier(
            NodeResources resources, HostedMachines machines, HaltController halts, SnapshotScheduler snapshots) {
        this.log = resources.log();
        this.store = resources.store();
        this.machines = machines;
        this.halts = halts;
        this.snapshots = snapshots;
    }

    public void durable(long index) {
        durableIndex = index;
    }

    /**
     * Returns whether a request can be applied now, and remembers that for {@link #isWaiting}. Unless a state machine
     * has failed at the target, {@link #apply} must read the target, which may not be on disk yet.
     */
    public boolean canSkip(long target) {
        isWaiting = target > durableIndex && !hasFailedAt(target);
        return !isWaiting;
    }

    private boolean hasFailedAt(long target) {
        return halts.all().stream().anyMatch(halt -> isEndedByRequest(halt, target) && !halt.awaitsSnapshot());
    }

    private static boolean isEndedByRequest(Halt halt, long target) {
        return halt.index() == target && halt.endsOnRequest();
    }

    /** Returns whether the last request could not be applied yet. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /** Records a request, and makes the affected state machines catch up. The request must be the last applied entry. */
    public void apply(ByteBuffer request, long requestIndex, long timeMs) {
        long target = OperatorEntries.targetIndex(request);
        String action = Postponement.decode(request) == null ? "Skipping" : "Postponing the deadline at";
        log.warn(action + " entry {}, as requested by entry {}.", target, requestIndex);
        machines.skips().add(request, timeMs);
        targets.remove(target); // withdraws an earlier request
        targets.put(requestIndex, target);
        snapshots.skipped(requestIndex);
        machines.recorders().forEach(recorder -> recorder.onSkip(requestIndex));
        // Checksums that have arrived from other members may include the entry.
        machines.all().stream()
                .filter(machine -> halts.of(machine.id()) != null)
                .forEach(HostedMachine::restartChecksums);
        catchUp(target, requestIndex);
    }

    /** Ends the halts at a request's target, and resumes or rebuilds the affected state machines. */
    private void catchUp(long target, long requestIndex) {
        List<Halt> ended = halts.end(halt -> isEndedByRequest(halt, target));
        if (ended.isEmpty()) {
            // No state machine is halted at the target, so this member may have applied it.
            long affectedIndex = withdrawIfRequest(target);
            rebuildFrom(affectedIndex, requestIndex);
        } else if (target <= snapshots.latestIndex()) {
            // During the halt, this member has copied the snapshot of a member that applied the target.
            rebuildFrom(target, requestIndex);
        } else if (ended.stream().noneMatch(Halt::awaitsSnapshot)) {
            // The usual case: the state machines have stopped just before the target.
            ended.forEach(halt -> machines.resume(halt.machine(), target));
        } else {
            // The target is a late request. Without it, this member's snapshot is right after all.
            withdrawIfRequest(target);
            ended.forEach(halt -> machines.discard(halt.machine()));
        }
    }

    /**
     * Withdraws the target if it is itself a request.
     *
     * @return the index of the entry whose effect changes: the withdrawn request's own target, or else the given one
     */
    private long withdrawIfRequest(long target) {
        LogEntry entry = read(target);
        if (entry == null || entry.machine() != OperatorEntries.MACHINE) {
            return target;
        }
        ByteBuffer earlierRequest = ByteBuffer.wrap(entry.payload());
        long earlierTarget = OperatorEntries.targetIndex(earlierRequest);
        machines.skips().withdraw(earlierRequest);
        return earlierTarget == 0 ? target : earlierTarget; // other operator entries have no target
    }

    /** Rebuilds an entry's state machine if that has passed the entry; or all of them, if the entry is unreadable. */
    private void rebuildFrom(long index, long requestIndex) {
        LogEntry entry = read(index);
        for (int id : mayHaveApplied(index)) {
            if (entry != null && entry.machine() != id) {
                continue;
            }
            if (index <= snapshots.latestIndex()) {
                haltAsLate(id, index, requestIndex);
            } else {
                halts.end(later -> later.machine() == id); // the entry may have caused it
                machines.discard(id);
            }
        }
    }

    /**
     * Halts the state machines that were just restored from a snapshot between an entry and the request to skip it. That
     * snapshot is a copy from a member that applied the entry, and a replay does not apply the request again.
     */
    public void checkSnapshot() {
        long snapshotIndex = snapshots.coveredIndex();
        NavigableMap<Long, Long> laterRequests = targets.tailMap(snapshotIndex, /* inclusive= */ false);
        laterRequests.forEach((requestIndex, target) -> {
            if (target <= snapshotIndex) {
                haltJustRestored(snapshotIndex, target, requestIndex);
            }
        });
    }

    private void haltJustRestored(long snapshotIndex, long target, long requestIndex) {
        for (int id : machines.replaying()) {
            if (machines.nextIndexOf(id) == snapshotIndex + 1) {
                haltAsLate(id, target, requestIndex);
                machines.drop(id);
            }
        }
    }

    private void haltAsLate(int id, long index, long requestIndex) {
        String message = "Entry " + index
                + " was to be skipped, or its deadline postponed, but this member has already applied it"
                + " and taken a snapshot. It resumes once it has copied the snapshot of a healthy leader. If all"
                + " members halt here, none of them skipped it: skip entry " + requestIndex + ".";
        halts.add(new Halt(id, machines.nameOf(id), requestIndex, Halt.Reason.LATE_SKIP, message, null));
        machines.withholdWrongResults();
    }

    /** Returns the ids of the state machines whose state may include the entry at an index. */
    private Set<Integer> mayHaveApplied(long index) {
        Set<Integer> ids = new TreeSet<>();
        for (HostedMachine<?, ?> machine : machines.all()) {
            Halt halt = halts.of(machine.id());
            if (halt == null || (halt.index() >= index && halt.isFailureAtEntry())) {
                ids.add(machine.id());
            }
        }
        for (Halt halt : halts.all()) {
            boolean isToBeRebuilt = halt.reason() == Halt.Reason.CORRUPT
                    || (halt.reason() == Halt.Reason.NO_STATE && halt.isCausedByFullDisk());
            if (isToBeRebuilt && index <= snapshots.latestIndex()) {
                ids.add(halt.machine()); // its repair would start from that snapshot
            }
        }
        return ids;
    }

    /** Returns null if the entry is compacted or corrupt. The scrubber reports any corruption. */
    private @Nullable LogEntry read(long index) {
        try {
            List<LogEntry> entries = store.read(index, index, /* maxBytes= */ 1);
            return entries.isEmpty() ? null : entries.get(0);
        } catch (IOException e) {
            return null;
        }
    }
}
