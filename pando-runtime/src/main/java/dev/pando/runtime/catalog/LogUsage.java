package dev.pando.runtime.catalog;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.MachinesLookup;
import dev.pando.storage.store.SnapshotStore;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what this member's log and snapshot are used for: raw entries, and which state machines. A state machine that
 * has never been used may still be withdrawn from the catalog. Runs on the node's event loop.
 */
public final class LogUsage {
    /** The state machine id of raw entries. */
    static final int RAW = 0;

    private final SnapshotStore snapshots;
    private final MachinesLookup<MachineProgress> machines;

    /** The ids in the entries that this member has applied since it started, or has appended as the leader. */
    private final BitSet seen = new BitSet();

    public LogUsage(SnapshotStore snapshots, MachinesLookup<MachineProgress> machines) {
        this.snapshots = snapshots;
        this.machines = machines;
    }

    /** Records an applied entry, and returns whether it is the first raw entry or the first of its state machine. */
    public boolean applied(LogEntry entry) {
        boolean isFirst = (entry.kind() == EntryKind.DATA || entry.machine() != 0) && !seen.get(entry.machine());
        if (isFirst) {
            seen.set(entry.machine());
        }
        return isFirst;
    }

    /** Records that this leader appends an entry for a state machine, or a raw entry. */
    void appending(int machine) {
        seen.set(machine);
    }

    boolean hasRawEntries() {
        return seen.get(RAW);
    }

    boolean hasCommands() {
        return seen.nextSetBit(RAW + 1) > 0;
    }

    boolean hasSnapshot() {
        return snapshots.current() != null;
    }

    /** Returns whether a state machine's version was already active in the snapshot. */
    boolean isVersionInSnapshot(int machine, int version) {
        SnapshotStore.Snapshot snapshot = snapshots.current();
        if (snapshot == null) {
            return false;
        }
        return snapshot.point().configuration().configuration().machines().stream()
                .anyMatch(entry -> MachineIds.of(entry.name()) == machine && entry.version() == version);
    }

    /** Returns whether a state machine is known to be in use. */
    boolean isUsed(int machine) {
        MachineProgress progress = machines.find();
        return seen.get(machine) || (progress != null && progress.hasUsed(machine));
    }

    /** Returns whether {@link #isUsed} covers the snapshot. The state machines read it on their own loop. */
    boolean coversSnapshot() {
        SnapshotStore.Snapshot snapshot = snapshots.current();
        MachineProgress progress = machines.find();
        return snapshot == null
                || (progress != null
                        && progress.appliedIndex() >= snapshot.point().index());
    }

    boolean isHalted() {
        MachineProgress progress = machines.find();
        return progress != null && progress.haltMessage(false) != null;
    }

    @Nullable MachineProgress progress() {
        return machines.find();
    }
}
