package dev.pando.storage.snapshot.transfer;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Receives a peer's snapshot to replace the local one. Does not resume after a crash. Not thread-safe. */
public final class SnapshotReplacement implements SnapshotStore.Transfer {
    private final long group;
    private final SnapshotStore.Snapshot snapshot;
    private final Path path;
    private final Disk.File file;
    private final int syncBytes;
    private final Publisher onComplete;
    private final Closeable onAbort;
    private long received;
    private long synced;
    private boolean done;

    /** Takes over the file when it is complete. */
    public interface Publisher {
        void accept(Manifest manifest) throws IOException;
    }

    /**
     * @param path the file to write; it must not exist yet
     * @param onComplete gives the file its final name, once it is verified and durable
     * @param onAbort deletes the file, if the transfer is closed before that
     */
    public SnapshotReplacement(
            Disk disk,
            long group,
            SnapshotStore.Snapshot snapshot,
            Path path,
            int syncBytes,
            Publisher onComplete,
            Closeable onAbort)
            throws IOException {
        this.group = group;
        this.snapshot = snapshot;
        this.path = path;
        this.syncBytes = syncBytes;
        this.onComplete = onComplete;
        this.onAbort = onAbort;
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
    public void append(ByteBuffer chunk) throws IOException {
        int length = chunk.remaining();
        IncomingSnapshot.checkFits(snapshot, received, length);
        try {
            file.write(chunk, received);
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
        Manifest manifest = IncomingSnapshot.verify(file, path, group, snapshot);
        file.close();
        done = true;
        onComplete.accept(manifest);
        return snapshot.point();
    }

    @Override
    public void close() throws IOException {
        if (!done) {
            done = true;
            file.close();
            onAbort.close();
        }
    }
}
