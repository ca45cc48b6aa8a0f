package dev.pando.runtime.catalog;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.Proposal;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.LongMap;
import dev.pando.internal.evolution.MigrationProgress;
import dev.pando.internal.evolution.MigrationRecord;
import dev.pando.runtime.context.NodeContext;

/**
 * Appends a {@link MigrationRecord} on the leader before the first command of each version. A replay runs the
 * migrations of the installed release, so an edited migration would change what later commands do. A member with other
 * migrations therefore halts at the record. Runs on the node's event loop.
 *
 * <p>The leader first appends a plain timer entry, and waits until it has applied that entry. Its migrations have then
 * succeeded, so a failed migration is never recorded, and can still be corrected. They also match all earlier records,
 * so no two records conflict.
 */
final class MigrationRecorder {
    private final NodeContext node;
    private final LogUsage usage;

    /** The last entry that this class has appended for each state machine, by id. */
    private final LongMap<Appended> appended = new LongMap<>();

    private record Appended(long term, long index, int version, boolean isRecord) {}

    MigrationRecorder(NodeContext node, LogUsage usage) {
        this.node = node;
        this.usage = usage;
    }

    /**
     * Appends the next entry that a usable state machine needs, if any. Called on the leader.
     *
     * @param version the active version at the end of the log
     * @return whether commands may follow
     */
    boolean advance(int machine, int version) {
        MachineProgress machines = usage.progress();
        if (machines == null || node.configuration().level() < FeatureLevel.MIGRATION_RECORDS) {
            return true;
        }
        if (machines.isLoadingStore(machine)) {
            // Loading may take minutes, so commands wait only if their version is newer than the snapshot's.
            return usage.isVersionInSnapshot(machine, version);
        }
        MigrationProgress progress = machines.migrationsOf(machine);
        if (progress == null || progress.recordedVersion() >= version) {
            return true;
        }
        boolean isRecorded = appendNext(machine, version, progress, machines.appliedIndex());
        // A snapshot already protects these migrations, so commands need not wait for a leader that applies slowly.
        return isRecorded || version <= progress.restoredVersion();
    }

    private boolean appendNext(int machine, int version, MigrationProgress progress, long appliedIndex) {
        Appended last = appended.get(machine);
        boolean isInFlight = last != null && last.term == node.term() && last.index > appliedIndex;
        if (last != null && isInFlight) {
            return last.isRecord && last.version == version;
        }
        if (progress.term() != node.term() || progress.version() != version) {
            append(machine, version, new byte[0]);
            return false;
        }
        MigrationRecord completed = progress.completed();
        if (completed == null) {
            return true; // postponed, so commands run without it; a service never gets here
        }
        return append(machine, version, completed.encode());
    }

    /** Appends a timer entry, and returns whether the log has accepted it. */
    private boolean append(int machine, int version, byte[] payload) {
        long index = node.propose(new Proposal(EntryKind.NOOP, 0, 0, machine, payload));
        if (index == 0) {
            return false;
        }
        usage.appending(machine);
        appended.put(machine, new Appended(node.term(), index, version, payload.length > 0));
        return true;
    }
}
