package dev.pando.storage.custom;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.format.VoteFile;
import dev.pando.storage.wal.write.BatchPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogStore} on an application's {@link CustomLogStore}, with snapshots in the data directory. Each batch becomes
 * one transaction. The monitor serializes all calls to the store; the accessors do not take it, so a slow store never
 * blocks the node's loop.
 */
public final class CustomLog implements LogStore {
    private static final int SCAN_BYTES = 1 << 20;

    private final CheckedStore store;
    private final long group;
    private final TermIndex terms;
    private final FileSnapshotStore snapshots;
    private final VersionFile versions;
    private final HardState recoveredHardState;
    private final StoredLog recoveredLog;

    /** What the store holds. Until the first transaction, it may include entries outside the bounds below. */
    private Metadata stored;

    private long commitIndex;
    private @Nullable StorageException failure;
    private boolean closed;

    private volatile long baseIndex;
    private volatile long lastIndex;
    private volatile long logBytes;
    private volatile Counts counts = new Counts(0, 0, 0, 0);

    CustomLog(
            CheckedStore store,
            long group,
            Metadata stored,
            StoredLog recovered,
            TermIndex terms,
            long logBytes,
            FileSnapshotStore snapshots,
            VersionFile versions) {
        this.store = store;
        this.group = group;
        this.stored = stored;
        this.terms = terms;
        this.logBytes = logBytes;
        this.snapshots = snapshots;
        this.versions = versions;
        this.recoveredHardState = stored.hardState();
        this.recoveredLog = recovered;
        this.baseIndex = recovered.baseIndex();
        this.lastIndex = recovered.lastIndex();
        this.commitIndex = recovered.commitIndex();
    }

    /** Claims an empty store for this member, and records in the data directory that the store is in use. */
    synchronized void start() throws IOException {
        if (stored.version() == 0) {
            try {
                commit(stored.hardState(), baseIndex, lastIndex, commitIndex, List.of());
            } catch (DiskFullException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                throw fail(e);
            }
        }
        versions.record(stored.version());
    }

    @Override
    public synchronized void write(List<Ready.Persist> batch) throws IOException {
        checkUsable();
        HardState before = stored.hardState();
        LogEnd end = new LogEnd(lastIndex, terms.termAt(lastIndex), 0);
        BatchPlan plan = BatchPlan.of(batch, end, before.term(), commitIndex, terms::termAt);
        HardState state = Objects.requireNonNullElse(plan.hardState(), before);
        VoteFile.checkMayFollow(before, state);
        SnapshotPoint restart = plan.restart();
        boolean installs = restart != null && !restart.equals(snapshots.point()); // false when a full store is retried
        if (restart != null && installs) {
            snapshots.checkMayInstall(restart);
        }
        try {
            if (restart != null && installs) {
                saveHardState(hardStateAt(restart, batch)); // a snapshot must never be ahead of the term
                versions.record(stored.version());
                snapshots.install(restart);
            }
            if (plan.changesLog()) {
                changeLog(plan, state);
            } else {
                saveHardState(state);
            }
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
    }

    /**
     * Returns the term and vote as of a batch's reset to a snapshot. Later ones must wait for the batch's transaction: if
     * the store is full, the writer may retry only the start of the batch.
     */
    private HardState hardStateAt(SnapshotPoint restart, List<Ready.Persist> batch) {
        HardState state = stored.hardState();
        for (Ready.Persist step : batch) {
            state = Objects.requireNonNullElse(step.hardState(), state);
            if (restart.equals(step.restart())) {
                break;
            }
        }
        return state;
    }

    private void saveHardState(HardState state) throws IOException {
        if (!state.equals(stored.hardState())) {
            commit(state, baseIndex, lastIndex, commitIndex, List.of());
        }
    }

    private void changeLog(BatchPlan plan, HardState state) throws IOException {
        SnapshotPoint restart = plan.restart();
        List<LogEntry> entries = plan.entries();
        long kept = restart != null ? restart.index() : plan.truncateFrom() > 0 ? plan.truncateFrom() - 1 : lastIndex;
        long keptBytes = restart != null ? 0 : logBytes - store.bytesOf(kept + 1, lastIndex);
        long newBytes = Entries.bytesOf(entries);
        long last = kept + entries.size();
        try {
            commit(state, restart != null ? kept : baseIndex, last, Math.min(plan.commitIndex(), last), entries);
        } catch (DiskFullException e) {
            throw new StorageFullException(store.folder(), newBytes, e);
        }
        if (restart != null) {
            terms.restartAfter(restart.index(), restart.term());
        }
        terms.truncate(kept + 1);
        entries.forEach(entry -> terms.append(entry.index(), entry.term()));
        logBytes = keptBytes + newBytes;
        counts =
                new Counts(counts.writes() + 1, counts.syncs() + 1, counts.hardStateSyncs(), counts.bytes() + newBytes);
    }

    /** Runs one transaction. A new term, vote or base is then recorded in the data directory too. */
    private void commit(HardState state, long base, long last, long committed, List<LogEntry> entries)
            throws IOException {
        Metadata before = stored;
        Metadata after = new Metadata(before.member(), before.version() + 1, state, base, last, committed);
        store.write(before, after, entries);
        stored = after;
        baseIndex = base;
        lastIndex = last;
        commitIndex = committed;
        boolean isNewVote = !state.equals(before.hardState());
        if (isNewVote) {
            counts = new Counts(counts.writes(), counts.syncs(), counts.hardStateSyncs() + 1, counts.bytes());
        }
        if (isNewVote || base != before.baseIndex()) {
            try {
                versions.record(after.version());
            } catch (DiskFullException e) { // not the store's, so it must not be reported as a write to retry
                throw new StorageException(versions.path() + " could not be written: " + e, e);
            }
        }
    }

    @Override
    public synchronized long compact(long upTo) throws IOException {
        checkUsable();
        SnapshotPoint point = snapshots.point();
        long base = Math.min(upTo, point.index());
        boolean isInstalled = point.index() <= lastIndex && terms.termAt(point.index()) == point.term();
        if (base <= baseIndex || !isInstalled || snapshots.isDamaged()) {
            return baseIndex;
        }
        try {
            long keptBytes = base - baseIndex < lastIndex - base
                    ? logBytes - store.bytesOf(baseIndex + 1, base)
                    : store.bytesOf(base + 1, lastIndex);
            commit(stored.hardState(), base, lastIndex, Math.max(commitIndex, point.index()), List.of());
            terms.beginAfter(base, terms.termAt(base));
            logBytes = keptBytes;
        } catch (DiskFullException e) {
            // The entries stay until the next compaction.
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        }
        return baseIndex;
    }

    /** Waits for an excess of a quarter, since each compaction costs a snapshot and a transaction. */
    @Override
    public long compactableKeeping(long bytes, long committed) throws IOException {
        long index;
        long excess;
        synchronized (this) {
            index = baseIndex;
            excess = logBytes - bytes;
            if (excess >= bytes / 4) {
                checkUsable();
                excess -= store.bytesOf(Math.max(baseIndex, committed) + 1, lastIndex);
            }
        }
        if (excess < bytes / 4) {
            return index;
        }
        while (true) {
            List<LogEntry> entries = index < lastIndex ? read(index + 1, Long.MAX_VALUE, SCAN_BYTES) : List.of();
            for (LogEntry entry : entries) {
                excess -= entry.length();
                if (excess < 0) {
                    return index;
                }
                index = entry.index();
            }
            if (entries.isEmpty()) {
                return index;
            }
        }
    }

    @Override
    public long beginAfterSnapshot() throws IOException {
        return compact(Long.MAX_VALUE);
    }

    @Override
    public synchronized List<LogEntry> read(long from, long to, int maxBytes) throws IOException {
        checkUsable();
        return from <= baseIndex ? List.of() : store.read(group, from, Math.min(to, lastIndex), maxBytes);
    }

    private StorageException fail(Throwable cause) {
        StorageException first = new StorageException(
                "Writing to the custom log store of " + store.folder().getParent() + " failed: " + cause
                        + ". The write is not retried. Check the store and restart this member; it will recover from"
                        + " the stored data.",
                cause);
        failure = first;
        return first;
    }

    private void checkUsable() throws StorageException {
        if (failure != null) {
            throw new StorageException(
                    "The log is unusable after an earlier failure: " + Failures.messageOf(failure), failure);
        }
        if (closed) {
            throw new StorageException("The log is closed.");
        }
    }

    @Override
    public void settle() {
        // A custom store has no reserved space.
    }

    @Override
    public Scrub scrub() {
        return new CustomLogScrubber(this, snapshots);
    }

    @Override
    public LiveRepair repair(CorruptLogException corruption) throws CorruptLogException {
        throw corruption;
    }

    /** Returns the paths that must stay in place while the log is open, parents first. */
    public List<Path> heldPaths() {
        return List.of(store.folder(), Objects.requireNonNull(versions.path().getParent()), versions.path());
    }

    @Override
    public HardState recoveredHardState() {
        return recoveredHardState;
    }

    @Override
    public StoredLog recoveredLog() {
        return recoveredLog;
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public long baseIndex() {
        return baseIndex;
    }

    @Override
    public long logBytes() {
        return logBytes;
    }

    @Override
    public Counts counts() {
        return counts;
    }

    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try (store;
                versions;
                snapshots) {
            if (failure == null) {
                versions.record(stored.version());
            }
        }
    }
}
