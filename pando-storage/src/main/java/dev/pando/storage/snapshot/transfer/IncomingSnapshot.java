package dev.pando.storage.snapshot.transfer;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.Notices;
import dev.pando.storage.SnapshotStore.Snapshot;
import dev.pando.storage.StorageException;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A snapshot that is being received from another member. The transfer can resume after a crash. Thread-safe. */
public final class IncomingSnapshot {
    private final Disk disk;
    private final Path folder;
    private final Path path;
    private final SnapshotHeader header;
    private final Snapshot snapshot;
    private final Disk.File file;
    private final TransferCheckpoint state;
    private final int syncBytes;

    private long received; // all guarded by this
    private boolean complete;
    private boolean closed;
    private @Nullable IOException failure;

    private IncomingSnapshot(
            Disk disk,
            Path folder,
            SnapshotHeader header,
            Snapshot snapshot,
            Disk.File file,
            TransferCheckpoint state,
            int syncBytes) {
        this.disk = disk;
        this.folder = folder;
        this.path = folder.resolve(SnapshotNames.INCOMING);
        this.header = header;
        this.snapshot = snapshot;
        this.file = file;
        this.state = state;
        this.syncBytes = syncBytes;
        this.received = state.durable();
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
        @Nullable TransferCheckpoint state = null;
        try {
            file = disk.create(folder.resolve(SnapshotNames.INCOMING));
            Path statePath = folder.resolve(SnapshotNames.INCOMING_STATE);
            state = TransferCheckpoint.create(disk, statePath, header, snapshot.fileBytes());
            // Make the names durable before the first mark, so that a mark never refers to an older file of the same
            // name.
            disk.syncDirectory(folder);
            return new IncomingSnapshot(disk, folder, header, snapshot, file, state, syncBytes);
        } catch (IOException | RuntimeException e) {
            if (file != null) {
                file.close();
            }
            if (state != null) {
                state.close();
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
        Path statePath = folder.resolve(SnapshotNames.INCOMING_STATE);
        TransferCheckpoint state = TransferCheckpoint.open(disk, statePath, header, snapshot.fileBytes());
        if (state == null) {
            return null;
        }
        @Nullable IncomingSnapshot found = null;
        try {
            found = resume(disk, folder, header, snapshot, state, syncBytes, notices);
            return found;
        } finally {
            if (found == null) {
                state.close();
            }
        }
    }

    private static @Nullable IncomingSnapshot resume(
            Disk disk,
            Path folder,
            SnapshotHeader header,
            Snapshot snapshot,
            TransferCheckpoint state,
            int syncBytes,
            Notices notices)
            throws IOException {
        Path path = folder.resolve(SnapshotNames.INCOMING);
        long durable = state.durable();
        if (durable <= 0 || durable > snapshot.fileBytes()) {
            return null;
        }
        Disk.File file;
        try {
            file = disk.open(path);
        } catch (NoSuchFileException e) {
            return null;
        }
        boolean resumes = false;
        try {
            long sound = validUpTo(file, path, header, durable, notices);
            if (sound == 0) {
                return null;
            }
            if (sound < durable) {
                state.mark(sound); // lower the mark before the data after it is truncated and overwritten
            }
            file.truncate(sound);
            IncomingSnapshot incoming = new IncomingSnapshot(disk, folder, header, snapshot, file, state, syncBytes);
            resumes = true;
            return incoming;
        } finally {
            if (!resumes) {
                file.close();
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

    public synchronized long received() {
        return received;
    }

    public synchronized boolean isComplete() {
        return complete;
    }

    /** Returns whether the transfer can continue. */
    public synchronized boolean isUsable() {
        return failure == null && !closed;
    }

    private void checkUsable() throws StorageException {
        if (failure != null) {
            throw new StorageException("The snapshot transfer failed earlier: " + failure.getMessage(), failure);
        }
        if (closed) {
            throw new StorageException("The partially received snapshot was closed or discarded.");
        }
    }

    /** See {@link dev.pando.storage.SnapshotStore.Transfer#append}. */
    public synchronized void append(ByteBuffer piece) throws IOException {
        checkUsable();
        int length = piece.remaining();
        if (length > snapshot.fileBytes() - received) {
            throw new IllegalArgumentException("A chunk of " + length + " bytes at offset " + received
                    + " goes beyond the end of a snapshot of " + snapshot.fileBytes() + " bytes.");
        }
        try {
            file.write(piece.duplicate(), received);
        } catch (DiskFullException e) {
            throw new StorageFullException(folder, length, e); // a retry overwrites any partial write
        } catch (IOException e) {
            throw fail(e);
        }
        piece.position(piece.limit());
        received += length;
        if (received - state.durable() >= syncBytes) {
            sync();
        }
    }

    private void sync() throws IOException {
        try {
            syncFile();
            state.mark(received);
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
            file.truncate(state.durable());
            long lacking = received - state.durable();
            received = state.durable();
            throw new StorageFullException(folder, lacking, e);
        }
    }

    private StorageException fail(IOException cause) {
        StorageException first = new StorageException(
                "Writing " + path + " failed: " + cause + ". The snapshot will be fetched again.", cause);
        failure = first;
        return first;
    }

    /** See {@link dev.pando.storage.SnapshotStore.Transfer#complete}. */
    public synchronized SnapshotPoint complete() throws IOException {
        checkUsable();
        if (received < snapshot.fileBytes()) {
            throw new IllegalStateException("The snapshot is incomplete: only " + received + " of "
                    + snapshot.fileBytes() + " bytes have been received.");
        }
        if (complete) {
            return snapshot.point();
        }
        if (state.durable() < received) {
            sync();
        }
        try {
            check();
        } catch (StorageException e) {
            discard();
            if (e instanceof CorruptLogException damage) {
                throw new CorruptLogException(
                        path,
                        damage.offset(),
                        0,
                        damage.what(),
                        "The received data was discarded; the snapshot must be fetched again.");
            }
            throw e;
        }
        complete = true;
        return snapshot.point();
    }

    private void check() throws IOException {
        SnapshotHeader.Found found = SnapshotHeader.read(file, path, header.group());
        if (!found.header().equals(header)) {
            throw new CorruptLogException(
                    path, 0, 0, "the received snapshot is not the one that the sender announced.");
        }
        try (SnapshotInput input = new SnapshotInput(file, path, found, snapshot.fileBytes())) {
            while (input.next() != null) {
                // reading verifies each chunk
            }
        }
    }

    /** Durably renames the file to its final name, and deletes the transfer checkpoint. */
    public synchronized void install(Path target) throws IOException {
        checkUsable();
        close();
        disk.rename(path, target);
        disk.syncDirectory(folder);
        disk.delete(folder.resolve(SnapshotNames.INCOMING_STATE));
    }

    /** Deletes the received data. */
    public synchronized void discard() throws IOException {
        close();
        delete(disk, folder);
    }

    /** Closes the files, keeping the received data so that the transfer can resume. */
    public synchronized void close() throws IOException {
        if (!closed) {
            closed = true;
            file.close();
            state.close();
        }
    }

    private static void delete(Disk disk, Path folder) throws IOException {
        disk.delete(folder.resolve(SnapshotNames.INCOMING_STATE));
        disk.delete(folder.resolve(SnapshotNames.INCOMING));
    }
}
