package dev.pando.storage.snapshot;

import dev.pando.storage.Disk;
import dev.pando.storage.internal.DiskCall;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.SnapshotStore.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the snapshot files that readers have open, so that a corrupt one can be replaced atomically on Windows, which
 * refuses to rename over an open file. The readers' files are closed for the rename and then reopened. A reader
 * continues if the new file holds the same snapshot, and otherwise fails as it would on reaching the corruption.
 *
 * <p>Thread-safe. Its lock is taken after the monitor of {@link SnapshotDirectory}.
 */
final class OpenSnapshots {
    private final Disk disk;
    private final long group;
    private final List<Handle> handles = new CopyOnWriteArrayList<>();

    /** Shared while a file is opened, read or closed; exclusive while files are closed for a rename. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    OpenSnapshots(Disk disk, long group) {
        this.disk = disk;
        this.group = group;
    }

    private <T> T shared(DiskCall<T> call) throws IOException {
        lock.readLock().lock();
        try {
            return call.run();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Opens a snapshot's file for reading. */
    Disk.File open(Snapshot snapshot, Path path, boolean bypassCache) throws IOException {
        return shared(() -> {
            Handle handle = new Handle(snapshot, path, () -> bypassCache ? disk.openToCheck(path) : disk.open(path));
            handles.add(handle);
            return handle;
        });
    }

    /** Like {@link Disk#rename}, but also succeeds on Windows while readers have the target open. */
    void rename(Path from, Path to) throws IOException {
        try {
            disk.rename(from, to);
        } catch (AccessDeniedException e) {
            lock.writeLock().lock();
            try {
                renameWhileClosed(from, to);
            } finally {
                lock.writeLock().unlock();
            }
        }
    }

    private void renameWhileClosed(Path from, Path to) throws IOException {
        List<Handle> readers =
                handles.stream().filter(handle -> handle.path.equals(to)).toList();
        try {
            for (Handle reader : readers) {
                reader.file.close();
            }
            disk.rename(from, to);
        } finally {
            readers.forEach(Handle::reopen);
        }
    }

    /** A reader's file. Its mutable fields change only under the exclusive lock. */
    private final class Handle implements Disk.File {
        private final Snapshot snapshot;
        private final Path path;
        private final DiskCall<Disk.File> opener;
        private Disk.File file;

        /** Why the snapshot could not be reopened; null while it is readable. */
        private @Nullable IOException failure;

        Handle(Snapshot snapshot, Path path, DiskCall<Disk.File> opener) throws IOException {
            this.snapshot = snapshot;
            this.path = path;
            this.opener = opener;
            this.file = opener.run();
        }

        void reopen() {
            try {
                file.close();
                file = opener.run();
                if (SnapshotHeader.read(file, path, group).header().id() != snapshot.id()) {
                    failure = new CorruptLogException(
                            path, 0, 0, "the corrupt snapshot was replaced while it was being read.");
                }
            } catch (IOException e) {
                failure = e;
            }
        }

        private Disk.File readable() throws IOException {
            if (failure != null) {
                throw failure;
            }
            return file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return shared(() -> readable().read(target, position));
        }

        @Override
        public long size() throws IOException {
            return shared(() -> readable().size());
        }

        @Override
        public void close() throws IOException {
            shared(() -> {
                handles.remove(this);
                file.close();
                return this;
            });
        }

        @Override
        public void write(ByteBuffer source, long position) {
            throw new ReadOnlyFileSystemException();
        }

        @Override
        public void sync() {
            throw new ReadOnlyFileSystemException();
        }

        @Override
        public void truncate(long size) {
            throw new ReadOnlyFileSystemException();
        }
    }
}
