package dev.pando.storage.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotOutput;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Writes a local snapshot under a temporary name, and renames it once it is durable. One thread at a time uses it. */
public final class FileSnapshotWriter implements SnapshotStore.Writer {
    private final SnapshotDirectory directory;
    private final CurrentSnapshot current;
    private final BiConsumer<Snapshot, Manifest> makeCurrent;
    private final SnapshotHeader header;
    private final Path path;
    private final SnapshotOutput output;
    private final CheckpointImport files;
    private @Nullable IOException failure;
    private boolean done;

    /** Whether the snapshot may have its final name despite a failure, so that its files must stay. */
    private boolean isRenamed;

    /** @param makeCurrent called under the directory lock, once the snapshot is durable under its final name */
    FileSnapshotWriter(
            SnapshotDirectory directory,
            BiConsumer<Snapshot, Manifest> makeCurrent,
            SnapshotPoint point,
            boolean hasFiles)
            throws IOException {
        this.directory = directory;
        this.current = directory.current;
        this.makeCurrent = makeCurrent;
        this.header =
                new SnapshotHeader(directory.group, directory.options.random().nextLong(), point, hasFiles);
        this.path = directory.unfinishedPath(point);
        try {
            Disk.File file = directory.disk.create(path);
            try {
                this.output = new SnapshotOutput(file, header, directory.syncBytes());
            } catch (IOException | RuntimeException e) {
                file.close();
                directory.disk.delete(path);
                throw e;
            }
        } catch (DiskFullException e) {
            throw new StorageFullException(directory.folder, header.encode().capacity(), e);
        }
        this.files = new CheckpointImport(directory, header.id());
    }

    /**
     * Adds a completed checkpoint, whose directory may then be deleted.
     *
     * @throws CorruptLogException if a file that it shares with the current snapshot is corrupt
     */
    public void add(Checkpoint checkpoint, Runnable abortCheck) throws IOException {
        checkUsable();
        try {
            files.add(checkpoint, abortCheck);
        } catch (DiskFullException e) {
            throw fail(e, 1);
        }
    }

    void add(Manifest.Item item, InputStream content) throws IOException {
        try {
            files.add(item, content);
        } catch (DiskFullException e) {
            throw fail(e, 1);
        }
    }

    @Override
    public void write(ByteBuffer content) throws IOException {
        checkUsable();
        int length = content.remaining();
        try {
            output.write(content);
        } catch (IOException e) {
            throw fail(e, length);
        }
    }

    private void checkUsable() throws IOException {
        if (failure != null) {
            throw new StorageException(
                    "An earlier write of this snapshot failed: " + Failures.messageOf(failure), failure);
        }
        if (done) {
            throw new StorageException("The snapshot writer is already finished or closed.");
        }
    }

    private IOException fail(IOException cause, long bytes) {
        failure = cause instanceof DiskFullException
                ? new StorageFullException(directory.folder, bytes, cause)
                : new StorageException("Writing " + path + " failed: " + cause + ".", cause);
        return failure;
    }

    @Override
    public boolean finish() throws IOException {
        checkUsable();
        try {
            if (header.hasFiles()) {
                directory.disk.syncDirectory(directory.folder);
            }
            output.finish(files.manifest());
            output.close();
            return publish(new Snapshot(header.point(), header.id(), output.position()));
        } catch (StorageException e) {
            failure = e;
            throw e;
        } catch (IOException e) {
            throw fail(e, 1);
        }
    }

    private boolean publish(Snapshot snapshot) throws IOException {
        long index = snapshot.point().index();
        synchronized (directory) {
            directory.checkOpen();
            long currentIndex = current.point().index();
            boolean newer = index > currentIndex || (index == currentIndex && current.isCorrupt());
            if (newer) {
                files.checkNoNewCorruption();
                isRenamed = true;
                directory.renameDurably(path, directory.pathOf(snapshot));
                done = true;
                files.close();
                makeCurrent.accept(snapshot, files.manifest());
            } else {
                close();
            }
            return newer;
        }
    }

    @Override
    public void close() throws IOException {
        if (!done) {
            done = true;
            output.close();
            directory.deleteUnfinished(path);
            if (!isRenamed) {
                files.close();
                directory.deleteUnusedFiles();
            }
        }
    }
}
