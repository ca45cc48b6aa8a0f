package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.IncomingSnapshot;
import dev.pando.storage.snapshot.transfer.TransferCheckpoint;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * A group's {@code snapshots/} directory: lists, names, renames and deletes its files.
 *
 * <p>Thread-safe. Its monitor is the <i>directory lock</i>, which the components of {@link FileSnapshotStore} hold
 * while they rename or delete files. It is taken before the monitors of {@link CurrentSnapshot} and
 * {@link IncomingSnapshot}.
 */
final class SnapshotDirectory {
    static final int MAX_SYNC_BYTES = 4 << 20;

    final Disk disk;
    final Path folder;
    final long group;
    final LogOptions options;
    final OpenSnapshots openSnapshots;
    final CurrentSnapshot current = new CurrentSnapshot();
    final CheckpointFiles files;

    private final AtomicLong unfinishedFiles = new AtomicLong();
    private boolean closed; // guarded by this

    SnapshotDirectory(Disk disk, Path groupFolder, long group, LogOptions options) {
        this.disk = disk;
        this.folder = SnapshotNames.folder(groupFolder);
        this.group = group;
        this.options = options;
        this.openSnapshots = new OpenSnapshots(disk, group);
        this.files = new CheckpointFiles(disk, folder, current);
    }

    /** Lists the snapshot files, oldest first, since names sort by index. */
    static List<SnapshotNames.Named> list(Disk disk, Path folder) throws IOException {
        return disk.list(folder).stream()
                .map(SnapshotNames::parse)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Makes a stored snapshot current. Checks its header and its end, but not its content. */
    void load(SnapshotNames.Named name) throws IOException {
        Path path = folder.resolve(name.name());
        if (name.isSetAside()) {
            throw new CorruptLogException(
                    path, 0, 0, "the snapshot was marked as corrupt while the member was running.");
        }
        try (Disk.File file = disk.open(path)) {
            try {
                SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
                SnapshotPoint point = found.header().point();
                name.checkMatches(point, path);
                if (!found.header().hasFiles()) {
                    SnapshotInput.checkNotTruncated(file, path, found);
                }
                files.setCurrent(
                        new Snapshot(point, found.header().id(), file.size()),
                        Manifest.read(file, path, found.header()));
            } catch (IOException e) {
                throw SnapshotInput.readFailure(path, e);
            }
        }
    }

    Path pathOf(Snapshot snapshot) {
        return SnapshotNames.snapshot(
                folder, snapshot.point().index(), snapshot.point().term());
    }

    /** Returns an unused temporary name for a snapshot that is being written. */
    Path unfinishedPath(SnapshotPoint point) {
        return SnapshotNames.unfinished(folder, point.index(), point.term(), unfinishedFiles.incrementAndGet());
    }

    /** Returns the number of bytes that may be written to a snapshot file between fsyncs. */
    int syncBytes() {
        return Math.min(MAX_SYNC_BYTES, options.segmentBytes());
    }

    /** Creates the directory, which does not exist before the first snapshot. */
    synchronized void create() throws IOException {
        checkOpen();
        try {
            disk.createDirectories(folder);
        } catch (DiskFullException e) {
            throw new StorageFullException(folder, 1, e);
        }
    }

    synchronized void renameDurably(Path from, Path to) throws IOException {
        openSnapshots.rename(from, to);
        disk.syncDirectory(folder);
    }

    /**
     * Durably deletes a snapshot that readers may have open. Renames the file first, because Windows keeps a deleted
     * file under its name, even through a power failure, until the last reader closes it.
     */
    synchronized void deleteDurably(Snapshot snapshot) throws IOException {
        if (disk.exists(pathOf(snapshot))) {
            Path discarded = unfinishedPath(snapshot.point());
            disk.rename(pathOf(snapshot), discarded);
            disk.delete(discarded);
        }
        disk.syncDirectory(folder);
    }

    synchronized void deleteUnfinished(Path path) throws IOException {
        if (!closed) { // otherwise leave it to the next start, which may already be running
            disk.delete(path);
        }
    }

    /** Deletes the obsolete snapshots that no reader has open. */
    synchronized void deleteStale() throws IOException {
        long index = current.point().index();
        for (SnapshotNames.Named name : list(disk, folder)) {
            Path path = folder.resolve(name.name());
            if (isStale(name, index) && !current.isRetained(path)) {
                deleteListed(path);
            }
        }
        deleteUnusedFiles();
    }

    synchronized void deleteUnusedFiles() throws IOException {
        for (String name : closed ? List.<String>of() : disk.list(folder)) {
            String id = SnapshotNames.checkpointFileId(name);
            if (id != null && !files.isUsed(id)) {
                deleteListed(folder.resolve(name));
            }
        }
    }

    /** Gives a received checkpoint file its final name, in place of any corrupt copy. */
    synchronized void storeFile(Path received, Manifest.Item item, SnapshotPoint point) throws IOException {
        checkOpen();
        Path target = files.pathOf(item.id());
        try {
            disk.rename(received, target);
        } catch (AccessDeniedException e) { // Windows cannot replace an open file
            Path discarded = unfinishedPath(point);
            disk.rename(target, discarded);
            disk.rename(received, target);
            disk.delete(discarded);
        }
        files.markVerified(item);
    }

    /** Deletes obsolete snapshots and leftovers of a crash at start-up, given the current snapshot's index. */
    void deleteLeftovers(long index) throws IOException {
        List<String> names = disk.list(folder);
        if (names.isEmpty()) {
            return;
        }
        disk.syncDirectory(folder); // the process that renamed the snapshot may have died before this fsync
        Path checkpoint = folder.resolve(SnapshotNames.INCOMING_STATE);
        boolean isIncomingUseful = names.contains(SnapshotNames.INCOMING)
                && names.contains(SnapshotNames.INCOMING_STATE)
                && TransferCheckpoint.indexIn(disk, checkpoint, group) > index;
        for (String name : names) {
            SnapshotNames.Named snapshot = SnapshotNames.parse(name);
            if (SnapshotNames.isUnfinished(name)
                    || (snapshot != null && isStale(snapshot, index))
                    || (SnapshotNames.isIncoming(name) && !isIncomingUseful)) {
                deleteListed(folder.resolve(name));
            }
        }
        if (isIncomingUseful || list(disk, folder).stream().anyMatch(corrupt -> corrupt.index() > index)) {
            files.keepForRetry(names.stream()
                    .map(SnapshotNames::checkpointFileId)
                    .filter(Objects::nonNull)
                    .collect(Collectors.toSet()));
        }
        deleteUnusedFiles();
    }

    /** Deletes a listed file. Windows also lists files that are deleted but still open, and denies access to them. */
    private void deleteListed(Path path) throws IOException {
        if (disk.exists(path)) {
            disk.delete(path);
        }
    }

    private static boolean isStale(SnapshotNames.Named name, long currentIndex) {
        return name.index() < currentIndex || (name.index() == currentIndex && name.isSetAside());
    }

    synchronized void checkOpen() throws StorageException {
        if (closed) {
            throw new StorageException("The log is closed.");
        }
    }

    synchronized boolean isClosed() {
        return closed;
    }

    synchronized void close() {
        closed = true;
    }
}
