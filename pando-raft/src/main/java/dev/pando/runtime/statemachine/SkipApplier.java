package dev.pando.runtime.statemachine;

import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.format.Postponement;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.MemberLogger;
import dev.pando.storage.LogStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies skips and postponements. A request follows its entry, so a member with a corrected state machine may have
 * applied that entry already. It then rebuilds the state machine without it. Runs on the state machine loop.
 */
final class SkipApplier {
    private final MemberLogger log;
    private final LogStore store;
    private final HostedMachines machines;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;

    /** Written by the node's loop. */
    private volatile long durableIndex;

    private boolean isWaiting;

    /** The target of each request that this process has applied, by the request's index. They are few. */
    private final NavigableMap<Long, Long> targets = new TreeMap<>();

    SkipApplier(NodeResources resources, HostedMachines machines, HaltController halts, SnapshotScheduler snapshots) {
        this.log = resources.log();
        this.store = resources.store();
        this.machines = machines;
        this.halts = halts;
        this.snapshots = snapshots;
    }

    void durable(long index) {
        durableIndex = index;
    }

    /** Returns whether a request can be applied now. It may have to read its target, which may not be on disk yet. */
    boolean canSkip(long target) {
        isWaiting = target > durableIndex
                && halts.all().stream()
                        .noneMatch(halt -> halt.index() == target && halt.endsOnRequest() && !halt.awaitsSnapshot());
        return !isWaiting;
    }

    /** Returns whether the last request could not be applied yet. */
    boolean isWaiting() {
        return isWaiting;
    }

    /** Records a request, and makes the affected state machines catch up. The request must be the last applied entry. */
    void apply(ByteBuffer request, long requestIndex, long timeMs) {
        long target = OperatorEntries.targetIndex(request);
        String action = Postponement.decode(request) == null ? "Skipping" : "Postponing the deadline at";
        log.warn(action + " entry {}, as requested by entry {}.", target, requestIndex);
        machines.skips().add(request, timeMs);
        targets.remove(target); // withdraws an earlier request
        targets.put(requestIndex, target);
        snapshots.skipped(requestIndex);
        // Checksums that have arrived from other members may include the entry.
        machines.all().stream()
                .filter(machine -> halts.of(machine.id()) != null)
                .forEach(HostedMachine::restartChecksums);
        List<Halt> ended = halts.end(halt -> halt.index() == target && halt.endsOnRequest());
        if (!ended.isEmpty() && target <= snapshots.latestIndex()) { // a copy from a member that applied the entry
            rebuildFrom(target, requestIndex);
            return;
        }
        if (!ended.isEmpty() && ended.stream().noneMatch(Halt::awaitsSnapshot)) {
            ended.forEach(halt -> machines.resume(halt.machine(), target));
            return;
        }
        LogEntry entry = read(target);
        long withdrawn = 0;
        if (entry != null && entry.machine() == OperatorEntries.MACHINE) {
            ByteBuffer earlier = ByteBuffer.wrap(entry.payload());
            withdrawn = OperatorEntries.targetIndex(earlier);
            machines.skips().withdraw(earlier);
        }
        if (ended.isEmpty()) {
            rebuildFrom(withdrawn == 0 ? target : withdrawn, requestIndex);
        } else {
            ended.forEach(halt -> machines.discard(halt.machine())); // the snapshot is right after all
        }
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
    void checkSnapshot() {
        long covered = snapshots.coveredIndex();
        targets.tailMap(covered, false).forEach((requestIndex, target) -> {
            for (int id : machines.replaying()) {
                if (target <= covered && machines.nextIndexOf(id) == covered + 1) {
                    haltAsLate(id, target, requestIndex);
                    machines.drop(id);
                }
            }
        });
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
            if (halt.reason() == Halt.Reason.CORRUPT && index <= snapshots.latestIndex()) {
                ids.add(halt.machine()); // its repair would start from that snapshot
            }
        }
        return ids;
    }

    /** Returns null if the entry is compacted or corrupt. The scrubber reports any corruption. */
    private @Nullable LogEntry read(long index) {
        try {
            List<LogEntry> entries = store.read(index, index, 1);
            return entries.isEmpty() ? null : entries.get(0);
        } catch (IOException e) {
            return null;
        }
    }
}
