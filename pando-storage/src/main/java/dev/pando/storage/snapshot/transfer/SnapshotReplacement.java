package dev.pando.storage.snapshot.transfer;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Receives another member's snapshot to replace the corrupt local one. Does not resume after a crash. Not thread-safe.
 */
public final class SnapshotReplacement implements SnapshotStore.Transfer {
    private final long group;
    private final SnapshotStore.Snapshot snapshot;
    private final Path path;
    private final Disk.File file;
    private final int syncBytes;
    private final Ending ending;
    private long received;
    private long synced;
    private boolean done;

    /** Callbacks for the outcome of the transfer. */
    public interface Ending {
        /** Called when the file is complete and durable, to give it its final name. */
        void complete(Path path) throws IOException;

        /** Called when the file is no longer needed. */
        void drop(Path path) throws IOException;
    }

    /** @param path the file to write; it must not exist yet */
    public SnapshotReplacement(
            Disk disk, long group, SnapshotStore.Snapshot snapshot, Path path, int syncBytes, Ending ending)
            throws IOException {
        this.group = group;
        this.snapshot = snapshot;
        this.path = path;
        this.syncBytes = syncBytes;
        this.ending = ending;
        try {
            this.file = disk.create(path);
        } catch (DiskFullException e) {
            throw new StorageFullException(path, 1, e);
        }
    }

    @Override
    public long received() {
        return received;
    }

    @Override
    public void append(ByteBuffer piece) throws IOException {
        int length = piece.remaining();
        if (length > snapshot.fileBytes() - received) {
            throw new IllegalArgumentException("A chunk of " + length + " bytes at offset " + received
                    + " goes beyond the end of a snapshot of " + snapshot.fileBytes() + " bytes.");
        }
        try {
            file.write(piece, received);
            received += length;
            if (received - synced >= syncBytes) {
                file.sync();
                synced = received;
            }
        } catch (DiskFullException e) {
            throw new StorageFullException(path, length, e);
        }
    }

    @Override
    public SnapshotPoint complete() throws IOException {
        try {
            file.sync();
        } catch (DiskFullException e) {
            throw new StorageFullException(path, received - synced, e);
        }
        check();
        file.close();
        done = true;
        ending.complete(path);
        return snapshot.point();
    }

    private void check() throws IOException {
        SnapshotHeader.Found found = SnapshotHeader.read(file, path, group);
        if (found.header().id() != snapshot.id() || !found.header().point().equals(snapshot.point())) {
            throw new CorruptLogException(
                    path, 0, 0, "the received snapshot is not the one that the sender announced.");
        }
        try (SnapshotInput input = new SnapshotInput(file, path, found, snapshot.fileBytes())) {
            while (input.next() != null) {
                // reading verifies each chunk
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (!done) {
            done = true;
            file.close();
            ending.drop(path);
        }
    }
}
