package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a group's snapshots as files under {@code snapshots/}. See {@code docs/reference/storage-format.md}.
 *
 * <p>The methods beyond {@link SnapshotStore} serve the write-ahead log, which validates, installs and scrubs
 * snapshots, and the state machines that have checkpoints.
 *
 * <p>Thread-safe, with two locks: first the monitor of {@link SnapshotDirectory}, then that of {@link CurrentSnapshot}.
 */
public final class FileSnapshotStore implements SnapshotStore, AutoCloseable {
    public static final int FORMAT = SnapshotHeader.FORMAT;

    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);

    private final SnapshotDirectory directory;
    private final Notices notices;
    private final CurrentSnapshot current;
    private final SnapshotTransfers transfers;
    private final SnapshotQuarantine quarantine;

    /** A corrupt snapshot, newer than the current one, that was found when the store was opened; null if none. */
    private final @Nullable CorruptSnapshot corruptAtOpen;

    /**
     * The point of the current snapshot if that was written here and the log may restart after it; otherwise null. That
     * holds for the group's first snapshot, and after {@link #allowRestartAfterCurrent}. Guarded by the directory's
     * monitor.
     */
    private @Nullable SnapshotPoint written;

    private record CorruptSnapshot(long index, CorruptLogException cause) {}

    private FileSnapshotStore(SnapshotDirectory directory) throws IOException {
        this.directory = directory;
        this.current = directory.current;
        this.notices = directory.options.notices();
        this.transfers = new SnapshotTransfers(directory);
        this.quarantine = new SnapshotQuarantine(directory, this::makeCurrent);
        @Nullable CorruptSnapshot newestCorrupt = null;
        List<SnapshotNames.Named> names = SnapshotDirectory.list(directory.disk, directory.folder);
        for (int i = names.size() - 1; i >= 0 && current.get() == null; i--) {
            try {
                directory.load(names.get(i));
            } catch (CorruptLogException e) {
                notices.warn("{}", e.getMessage());
                newestCorrupt =
                        newestCorrupt == null ? new CorruptSnapshot(names.get(i).index(), e) : newestCorrupt;
            }
        }
        this.corruptAtOpen = newestCorrupt;
    }

    /** Returns whether a group has any snapshot files, intact or not. */
    public static boolean existIn(Disk disk, Path groupFolder) throws IOException {
        return !SnapshotDirectory.list(disk, SnapshotNames.folder(groupFolder)).isEmpty();
    }

    /**
     * Finds the newest intact snapshot without changing anything. Call {@link #start} before any operation that writes.
     *
     * @throws StorageException if the newest snapshot belongs to another group, has a newer format, or is misnamed
     */
    public static FileSnapshotStore find(Disk disk, Path groupFolder, long group, LogOptions options)
            throws IOException {
        return new FileSnapshotStore(new SnapshotDirectory(disk, groupFolder, group, options));
    }

    // ---- called by the log ----

    /** Returns the position that the current snapshot covers; {@link SnapshotPoint#NONE} if there is no snapshot. */
    public SnapshotPoint point() {
        return current.point();
    }

    /**
     * Returns whether a snapshot covers an index, so that the log need not hold the entries up to it.
     *
     * @throws CorruptLogException if only a corrupt snapshot covers the index
     */
    public boolean covers(long index) throws CorruptLogException {
        if (index <= point().index()) {
            return true;
        }
        if (corruptAtOpen != null && index <= corruptAtOpen.index()) {
            throw corruptAtOpen.cause();
        }
        return false;
    }

    /** Deletes obsolete snapshots and leftovers of a crash. Call once all of the group's storage has been validated. */
    public void start() throws IOException {
        directory.deleteLeftovers(point().index());
    }

    /**
     * @throws IllegalArgumentException if no snapshot at this point was completely received, or it is not newer than
     *     the current one
     */
    public void checkMayInstall(SnapshotPoint point) {
        synchronized (directory) {
            if (!point.equals(written)) {
                transfers.installable(point);
            }
        }
    }

    /** Lets the log restart after the current snapshot, which this member has written itself while it does not run. */
    public void allowRestartAfterCurrent() {
        synchronized (directory) {
            written = point();
        }
    }

    /** Durably makes the completely received snapshot the current one. */
    public void install(SnapshotPoint point) throws IOException {
        synchronized (directory) {
            if (!point.equals(written)) {
                transfers.install(point, this::makeCurrent);
            }
            written = null;
        }
    }

    /** Like {@link #open}, but for verification: bypasses the page cache where possible. */
    public @Nullable FileSnapshotReader openToCheck() throws IOException {
        return open(true);
    }

    // ---- checkpoints ----

    /** Returns a log's snapshots. Every log keeps them in files, even a custom one. */
    public static FileSnapshotStore of(LogStore log) {
        return (FileSnapshotStore) log.snapshots();
    }

    /** Returns the size of the current snapshot with its checkpoint files; 0 if there is none. */
    public long totalBytes() {
        return directory.files.totalBytes();
    }

    /** Like {@link #totalBytes}, without the files that cost only a link. */
    public long copiedBytes() {
        return directory.files.copiedBytes();
    }

    /** Returns the latest corruption of an immutable file, even if it is repaired. A state machine may have shared it. */
    public @Nullable CorruptLogException sharedCorruption() {
        return directory.files.sharedCorruption();
    }

    /** Treats a snapshot's checkpoint files as corrupt although their checksums match. Returns the error to report. */
    public CorruptLogException condemn(Snapshot snapshot, String what) {
        CorruptLogException corruption = new CorruptLogException(directory.pathOf(snapshot), 0, 0, what);
        directory.files.condemn(snapshot, corruption);
        return corruption;
    }

    CheckpointFiles files() {
        return directory.files;
    }

    // ---- SnapshotStore ----

    @Override
    public @Nullable Snapshot current() {
        return current.get();
    }

    @Override
    public boolean isDamaged() {
        return current.isCorrupt();
    }

    @Override
    public boolean isIn(CorruptLogException corruption) {
        return directory.folder.equals(corruption.file().getParent());
    }

    @Override
    public Transfer replace(Snapshot snapshot) throws IOException {
        return quarantine.replace(snapshot);
    }

    @Override
    public void checkAgain() throws IOException {
        try (FileSnapshotReader reader = open()) {
            if (reader != null) {
                quarantine.recheck(reader);
            }
        } catch (CorruptLogException e) {
            LOG.debug("The snapshot is still corrupt.", e); // the reader has already marked it as corrupt
        }
    }

    @Override
    public void setAside() throws IOException {
        quarantine.setAside();
    }

    @Override
    public Writer create(SnapshotPoint point) throws IOException {
        return create(point, false);
    }

    /** @param hasFiles whether at least one checkpoint will be added */
    public FileSnapshotWriter create(SnapshotPoint point, boolean hasFiles) throws IOException {
        if (point.index() < 1 || point.term() < 1) {
            throw new IllegalArgumentException("A snapshot must cover at least one entry: " + point);
        }
        directory.create();
        return new FileSnapshotWriter(directory, this::makeWrittenCurrent, point, hasFiles);
    }

    private void makeWrittenCurrent(Snapshot snapshot, Manifest manifest) {
        boolean isFirst = current.get() == null;
        makeCurrent(snapshot, manifest);
        written = isFirst ? snapshot.point() : null;
    }

    @Override
    public Transfer receive(Snapshot snapshot) throws IOException {
        return transfers.receive(snapshot);
    }

    @Override
    public @Nullable FileSnapshotReader open() throws IOException {
        return open(false);
    }

    private @Nullable FileSnapshotReader open(boolean bypassCache) throws IOException {
        Snapshot snapshot;
        CheckpointReader checkpoints;
        synchronized (directory.files) {
            snapshot = current.retain(directory::pathOf);
            if (snapshot == null) {
                return null;
            }
            checkpoints = new CheckpointReader(directory);
        }
        Path path = directory.pathOf(snapshot);
        @Nullable FileSnapshotReader reader = null;
        try {
            // A failure to open does not imply that the file is corrupt.
            Disk.File file = directory.openSnapshots.open(snapshot, path, bypassCache);
            try {
                reader = new FileSnapshotReader(
                        snapshot,
                        path,
                        file,
                        directory.group,
                        checkpoints,
                        () -> current.markCorrupt(snapshot),
                        () -> release(path, checkpoints));
                return reader;
            } finally {
                if (reader == null) {
                    file.close();
                }
            }
        } catch (NoSuchFileException e) {
            current.markCorrupt(snapshot);
            throw new CorruptLogException(path, 0, 0, "the file is missing.");
        } finally {
            if (reader == null) {
                release(path, checkpoints);
            }
        }
    }

    /** Unregisters a reader, and deletes its file if that has become obsolete. */
    private void release(Path path, CheckpointReader checkpoints) {
        directory.files.unpin(checkpoints);
        current.release(path);
        synchronized (directory) {
            if (!directory.isClosed()) {
                try {
                    deleteStale();
                } catch (IOException e) {
                    notices.info("Could not delete {}: {}.", path, e.toString());
                }
            }
        }
    }

    /** Makes a snapshot current once it is durable under its final name. The caller holds the directory lock. */
    private void makeCurrent(Snapshot snapshot, Manifest manifest) {
        directory.files.setCurrent(snapshot, manifest);
        written = null;
        try {
            deleteStale();
        } catch (IOException e) { // harmless: the next start deletes them
            long index = snapshot.point().index();
            notices.info(
                    "Could not delete the files made obsolete by the snapshot of entry {}: {}.", index, e.toString());
        }
    }

    private void deleteStale() throws IOException {
        transfers.discardIfStale();
        directory.deleteStale();
    }

    /** Stops all creating, renaming and deleting of files. Open readers keep working. */
    @Override
    public void close() throws IOException {
        synchronized (directory) {
            directory.close();
            transfers.close();
        }
    }
}
