package dev.pando.storage.snapshot.transfer;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A snapshot that is being received from another member. The transfer can resume after a crash. Thread-safe. */
public final class IncomingSnapshot implements SnapshotStore.Transfer {
    private final Disk disk;
    private final Path folder;
    private final Path path;
    private final long group;
    private final Snapshot snapshot;
    private final Disk.File file;
    private final TransferCheckpoint checkpoint;
    private final int syncBytes;

    private long received; // all guarded by this
    private boolean complete;
    private boolean closed;
    private @Nullable IOException failure;

    private IncomingSnapshot(
            Disk disk,
            Path folder,
            long group,
            Snapshot snapshot,
            Disk.File file,
            TransferCheckpoint checkpoint,
            int syncBytes) {
        this.disk = disk;
        this.folder = folder;
        this.path = folder.resolve(SnapshotNames.INCOMING);
        this.group = group;
        this.snapshot = snapshot;
        this.file = file;
        this.checkpoint = checkpoint;
        this.syncBytes = syncBytes;
        this.received = checkpoint.durable();
    }

    /**
     * Starts a new transfer, discarding any earlier partial snapshot.
     *
     * @param syncBytes the number of bytes between fsyncs, and so the most that a crash loses
     * @throws StorageFullException if the disk is full
     */
    public static IncomingSnapshot begin(Disk disk, Path folder, long group, Snapshot snapshot, int syncBytes)
            throws IOException {
        SnapshotHeader header = new SnapshotHeader(group, snapshot.id(), snapshot.point());
        delete(disk, folder);
        Disk.@Nullable File file = null;
        @Nullable TransferCheckpoint checkpoint = null;
        try {
            file = disk.create(folder.resolve(SnapshotNames.INCOMING));
            Path checkpointPath = folder.resolve(SnapshotNames.INCOMING_STATE);
            checkpoint = TransferCheckpoint.create(disk, checkpointPath, header, snapshot.fileBytes());
            // Make the names durable before the first mark, so that a mark never refers to an older file of the same
            // name.
            disk.syncDirectory(folder);
            return new IncomingSnapshot(disk, folder, group, snapshot, file, checkpoint, syncBytes);
        } catch (IOException | RuntimeException e) {
            if (file != null) {
                file.close();
            }
            if (checkpoint != null) {
                checkpoint.close();
            }
            if (e instanceof DiskFullException) {
                delete(disk, folder);
                throw new StorageFullException(folder, snapshot.fileBytes(), e);
            }
            throw e;
        }
    }

    /**
     * Resumes a transfer that an earlier process started. Keeps only chunks that are valid and known to be fsynced,
     * because the rest may exist only in the page cache.
     *
     * @return null if no usable data of this snapshot exists
     */
    public static @Nullable IncomingSnapshot resume(
            Disk disk, Path folder, long group, Snapshot snapshot, int syncBytes, Notices notices) throws IOException {
        SnapshotHeader header = new SnapshotHeader(group, snapshot.id(), snapshot.point());
        Path checkpointPath = folder.resolve(SnapshotNames.INCOMING_STATE);
        TransferCheckpoint checkpoint = TransferCheckpoint.open(disk, checkpointPath, header, snapshot.fileBytes());
        if (checkpoint == null) {
            return null;
        }
        Path path = folder.resolve(SnapshotNames.INCOMING);
        Disk.@Nullable File file = null;
        @Nullable IncomingSnapshot resumed = null;
        try {
            long durable = checkpoint.durable();
            if (durable <= 0 || durable > snapshot.fileBytes()) {
                return null;
            }
            try {
                file = disk.open(path);
            } catch (NoSuchFileException e) {
                return null;
            }
            long valid = validUpTo(file, path, header, durable, notices);
            if (valid == 0) { // the offer does not state the format
                valid = validUpTo(
                        file, path, new SnapshotHeader(group, snapshot.id(), snapshot.point(), true), durable, notices);
            }
            if (valid == 0) {
                return null;
            }
            if (valid < durable) {
                checkpoint.mark(valid); // lower the mark before the data after it is truncated and overwritten
            }
            file.truncate(valid);
            resumed = new IncomingSnapshot(disk, folder, group, snapshot, file, checkpoint, syncBytes);
            return resumed;
        } finally {
            if (resumed == null) {
                try (checkpoint) {
                    if (file != null) {
                        file.close();
                    }
                }
            }
        }
    }

    private static long validUpTo(Disk.File file, Path path, SnapshotHeader header, long length, Notices notices)
            throws IOException {
        ByteBuffer expected = header.encode();
        int headerLength = expected.capacity();
        ByteBuffer start = ByteBuffer.allocate(headerLength);
        if (length < headerLength
                || file.size() < length
                || file.read(start, 0) < headerLength
                || !start.clear().equals(expected)) {
            return 0;
        }
        SnapshotHeader.Found found = new SnapshotHeader.Found(header, headerLength, SnapshotHeader.crcIn(expected));
        try (SnapshotInput input = new SnapshotInput(file, path, found, length)) {
            return input.validUpTo(notices);
        }
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    @Override
    public synchronized long received() {
        return received;
    }

    public synchronized boolean isComplete() {
        return complete;
    }

    public synchronized boolean isUsable() {
        return failure == null && !closed;
    }

    private void checkUsable() throws StorageException {
        if (failure != null) {
            throw new StorageException("The snapshot transfer failed earlier: " + Failures.messageOf(failure), failure);
        }
        if (closed) {
            throw new StorageException("The partially received snapshot was closed or discarded.");
        }
    }

    @Override
    public synchronized void append(ByteBuffer chunk) throws IOException {
        checkUsable();
        int length = chunk.remaining();
        checkFits(snapshot, received, length);
        try {
            file.write(chunk.duplicate(), received);
        } catch (DiskFullException e) {
            throw new StorageFullException(folder, length, e); // a retry overwrites any partial write
        } catch (IOException e) {
            throw fail(e);
        }
        chunk.position(chunk.limit());
        received += length;
        if (received - checkpoint.durable() >= syncBytes) {
            sync();
        }
    }

    static void checkFits(Snapshot snapshot, long offset, int length) {
        if (length > snapshot.fileBytes() - offset) {
            throw new IllegalArgumentException("A chunk of " + length + " bytes at offset " + offset
                    + " goes beyond the end of a snapshot of " + snapshot.fileBytes() + " bytes.");
        }
    }

    private void sync() throws IOException {
        try {
            syncFile();
            checkpoint.mark(received);
        } catch (StorageFullException e) {
            throw e;
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /**
     * Fsyncs the file. If the disk turns out to be full, data since the previous fsync no longer counts as received.
     */
    private void syncFile() throws IOException {
        try {
            file.sync();
        } catch (DiskFullException e) {
            file.truncate(checkpoint.durable());
            long unsynced = received - checkpoint.durable();
            received = checkpoint.durable();
            throw new StorageFullException(folder, unsynced, e);
        }
    }

    private StorageException fail(IOException cause) {
        StorageException first = new StorageException(
                "Writing " + path + " failed: " + cause + ". The snapshot will be fetched again.", cause);
        failure = first;
        return first;
    }

    @Override
    public synchronized SnapshotPoint complete() throws IOException {
        checkUsable();
        if (received < snapshot.fileBytes()) {
            throw new IllegalStateException("The snapshot is incomplete: only " + received + " of "
                    + snapshot.fileBytes() + " bytes have been received.");
        }
        if (complete) {
            return snapshot.point();
        }
        if (checkpoint.durable() < received) {
            sync();
        }
        try {
            verify(file, path, group, snapshot);
        } catch (StorageException e) {
            discard();
            if (e instanceof CorruptLogException corruption) {
                throw discarded(corruption);
            }
            throw e;
        }
        complete = true;
        return snapshot.point();
    }

    public static CorruptLogException discarded(CorruptLogException cause) {
        return new CorruptLogException(
                cause.file(),
                cause.offset(),
                0,
                cause.what(),
                "The received data was discarded; the snapshot must be fetched again.");
    }

    /** Verifies that a completely received file is intact and is the announced snapshot. */
    static Manifest verify(Disk.File file, Path path, long group, Snapshot snapshot) throws IOException {
        SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
        if (found.header().id() != snapshot.id() || !found.header().point().equals(snapshot.point())) {
            throw new CorruptLogException(
                    path, 0, 0, "the received snapshot is not the one that the sender announced.");
        }
        SnapshotInput.verify(file, path, found, snapshot.fileBytes());
        return Manifest.read(file, path, found.header());
    }

    /** Durably renames the file to its final name, and deletes the transfer checkpoint. */
    public synchronized void install(Path target) throws IOException {
        checkUsable();
        close();
        disk.rename(path, target);
        disk.syncDirectory(folder);
        disk.delete(folder.resolve(SnapshotNames.INCOMING_STATE));
    }

    public synchronized void discard() throws IOException {
        close();
        delete(disk, folder);
    }

    /** Closes the files, keeping the received data so that the transfer can resume. */
    @Override
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            file.close();
            checkpoint.close();
        }
    }

    private static void delete(Disk disk, Path folder) throws IOException {
        disk.delete(folder.resolve(SnapshotNames.INCOMING_STATE));
        disk.delete(folder.resolve(SnapshotNames.INCOMING));
    }
}
