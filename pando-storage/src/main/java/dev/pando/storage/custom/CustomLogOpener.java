package dev.pando.storage.custom;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.wal.format.ProtocolLevelCheck;
import dev.pando.storage.wal.format.TermIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Opens a custom log store as a {@link CustomLog}, after checking that the store and the data directory belong
 * together. Writes to the store only to claim an empty one for a new member. Runs on the calling thread.
 *
 * @param directory the data directory, which the caller has locked
 */
public record CustomLogOpener(CustomLogStore.Factory factory, Disk disk, Path directory, LogOptions options) {
    /** The folder in the data directory that the store may use. */
    public static final String FOLDER = "log-store";

    /** Checks that a new member may use the store. Otherwise a lost data directory would bootstrap a second cluster. */
    public void checkEmpty() throws IOException {
        try (CheckedStore store = CheckedStore.open(factory, disk, directory.resolve(FOLDER))) {
            Metadata found = store.metadata();
            if (found != null) {
                throw new StorageException("The custom log store belongs to member " + found.member() + ", but "
                        + directory + " holds no member. The store is unchanged. To resume that member, use its data"
                        + " directory. A new member needs an empty store.");
            }
        }
    }

    /**
     * Opens a group's log. Reads and verifies all entries after the snapshot.
     *
     * @param mustExist whether to reject an empty store, because the member has run before
     * @param check may read the log, and rejects it by throwing
     */
    public CustomLog open(Path groupFolder, long group, MemberId member, boolean mustExist, Consumer<LogStore> check)
            throws IOException {
        VersionFile versions = VersionFile.read(disk, groupFolder);
        FileSnapshotStore snapshots = FileSnapshotStore.find(disk, groupFolder, group, options);
        CheckedStore store = CheckedStore.open(factory, disk, directory.resolve(FOLDER));
        try {
            Metadata stored = checkedMetadata(store, member, mustExist, versions.version());
            CustomLog log = recover(store, group, stored, snapshots, versions);
            check.accept(log);
            versions.start();
            snapshots.start();
            log.start();
            return log;
        } catch (IOException | RuntimeException e) {
            try (store;
                    versions) {
                snapshots.close();
            } catch (IOException notClosed) {
                e.addSuppressed(notClosed);
            }
            if (e instanceof CorruptLogException corruption) { // startup repair needs the built-in log
                throw new StorageException(corruption.damage() + " Nothing was changed. " + Remedies.CUSTOM_STORE, e);
            }
            throw e;
        }
    }

    private Metadata checkedMetadata(CheckedStore store, MemberId member, boolean mustExist, long minVersion)
            throws StorageException {
        Metadata found = store.metadata();
        if (found == null) {
            if (mustExist || minVersion > 0) {
                throw mismatch(member, "is empty, although the member has run before");
            }
            return Metadata.initial(member);
        }
        if (!found.member().equals(member)) {
            throw mismatch(member, "belongs to member " + found.member());
        }
        if (found.version() < minVersion) {
            throw mismatch(
                    member,
                    "is an older copy or has lost writes: it has " + found.version() + " of at least " + minVersion
                            + " transactions");
        }
        return found;
    }

    private StorageException mismatch(MemberId member, String what) {
        return new StorageException("The custom log store given to member " + member + " in " + directory + " " + what
                + ". Nothing was changed. Start the member with its own, current store. If that is lost, replace the"
                + " member: join a new one with an empty data directory and an empty store. Keep the old data.");
    }

    /**
     * Summarizes the log. It begins right after the snapshot, which supplies the term and configuration at that point;
     * the next transaction deletes any earlier entries.
     */
    private CustomLog recover(
            CheckedStore store, long group, Metadata stored, FileSnapshotStore snapshots, VersionFile versions)
            throws IOException {
        SnapshotPoint point = snapshots.point();
        long lastIndex = continuesSnapshot(store, group, stored, snapshots) ? stored.lastIndex() : point.index();
        TermIndex terms = new TermIndex();
        terms.restartAfter(point.index(), point.term());
        List<LogEntry> configurations = new ArrayList<>();
        long lastTimeMs = point.timeMs();
        long bytes = 0;
        long next = point.index() + 1;
        while (next <= lastIndex) {
            for (LogEntry entry : store.read(group, next, lastIndex, CheckedStore.CHUNK_BYTES)) {
                terms.append(next++, entry.term());
                lastTimeMs = entry.timeMs();
                bytes += entry.length();
                if (entry.kind() == EntryKind.CONFIG) {
                    configurations.add(entry);
                }
            }
        }
        ProtocolLevelCheck.check(
                store.folder(), configurations, point.configuration().configuration(), options.highestLevel());
        StoredLog recovered = new StoredLog(
                point,
                point.index(),
                point.term(),
                terms.toList(),
                lastIndex,
                lastTimeMs,
                decode(point, configurations),
                Math.max(stored.commitIndex(), point.index()));
        return new CustomLog(store, group, stored, recovered, terms, bytes, snapshots, versions);
    }

    /**
     * Returns whether the stored log continues the snapshot. It does not if a crash interrupted the installation of a
     * snapshot, which replaces the whole log.
     */
    private boolean continuesSnapshot(CheckedStore store, long group, Metadata stored, FileSnapshotStore snapshots)
            throws IOException {
        SnapshotPoint point = snapshots.point();
        if (!snapshots.covers(stored.baseIndex())) {
            throw new StorageException("The custom log store is compacted up to entry " + stored.baseIndex() + ", but "
                    + directory + " has no snapshot that covers those entries. " + Remedies.MISSING);
        }
        long index = point.index();
        boolean continues = index == stored.baseIndex()
                || (index <= stored.lastIndex()
                        && store.read(group, index, index, 1).get(0).term() == point.term());
        if (point.term() > stored.hardState().term() || (!continues && index <= stored.commitIndex())) {
            throw mismatch(stored.member(), "conflicts with the snapshot of entry " + index + ", term " + point.term());
        }
        return continues;
    }

    private static List<StoredLog.ConfigurationAt> decode(SnapshotPoint point, List<LogEntry> entries) {
        List<StoredLog.ConfigurationAt> decoded = new ArrayList<>();
        if (point.configuration().index() > 0) {
            decoded.add(point.configuration());
        }
        for (LogEntry entry : entries) {
            decoded.add(new StoredLog.ConfigurationAt(entry.index(), Configuration.decode(entry.payload())));
        }
        return decoded;
    }
}
