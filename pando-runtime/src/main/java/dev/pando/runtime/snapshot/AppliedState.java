package dev.pando.runtime.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.session.SessionTable;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state that Pando itself derives from the log at one index: client sessions, the configuration and the removed
 * members. It excludes application state. It is built from the previous snapshot plus the entries after it, so a
 * snapshot holds the state at its own index and nothing that was applied later. Not thread-safe.
 */
public final class AppliedState {
    private static final int READ_BYTES = 1 << 20;

    private final SessionTable sessions;
    private final TreeSet<MemberId> removed;
    private long index;
    private long term;
    private long timeMs;
    private ConfigurationAt configuration;

    private AppliedState(SnapshotPoint point, SessionTable sessions) {
        this.sessions = sessions;
        removed = new TreeSet<>(point.removed());
        index = point.index();
        term = point.term();
        timeMs = point.timeMs();
        configuration = point.configuration();
    }

    public static AppliedState beginning() {
        return new AppliedState(SnapshotPoint.NONE, new SessionTable());
    }

    public static AppliedState of(SnapshotPoint point, SessionTable sessions) {
        return new AppliedState(point, sessions);
    }

    /** Returns the state at the current snapshot, or that of an empty log if there is no snapshot. */
    private static AppliedState ofSnapshot(SnapshotStore snapshots) throws IOException {
        try (SnapshotStore.Reader reader = snapshots.open()) {
            return reader == null
                    ? beginning()
                    : new AppliedState(reader.snapshot().point(), new SnapshotCodec.Input(reader).sessions());
        }
    }

    /**
     * Returns the state at an index. All entries up to that index must be committed and durable.
     *
     * @return null if a snapshot beyond that index has become current in the meantime
     */
    static @Nullable AppliedState at(long index, LogStore store) throws IOException {
        while (true) {
            AppliedState state = ofSnapshot(store.snapshots());
            if (state.index > index) {
                return null;
            }
            if (state.replayTo(index, store)) {
                return state;
            }
        }
    }

    /** Applies stored entries up to an index. Returns false if a newer snapshot has caused them to be compacted. */
    private boolean replayTo(long to, LogStore store) throws IOException {
        while (index < to) {
            List<LogEntry> entries = store.read(index + 1, to, READ_BYTES);
            if (entries.isEmpty()) {
                return false;
            }
            for (EntryRun run : Entries.runsOf(entries)) {
                apply(run);
            }
        }
        return true;
    }

    /** Applies the entries that directly follow the current index. */
    public void apply(EntryRun run) {
        sessions.apply(run);
        LogEntry entry = run.last();
        index = entry.index();
        term = entry.term();
        timeMs = Math.max(timeMs, entry.timeMs());
        if (entry.kind() == EntryKind.CONFIG) {
            Configuration next = Configuration.decode(entry.payload());
            removed.addAll(configuration.configuration().removedBy(next));
            configuration = new ConfigurationAt(index, next);
        }
    }

    public long index() {
        return index;
    }

    public long term() {
        return term;
    }

    public SessionTable sessions() {
        return sessions;
    }

    public SnapshotPoint point() {
        return new SnapshotPoint(index, term, timeMs, configuration, List.copyOf(removed));
    }
}
