package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DirectoryCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An open file of a {@link ReplicaDisk}, which gives up its descriptors when it is evicted and reopens them when it is
 * next used. Thread-safe. Reads, writes and fsyncs run outside its monitor.
 *
 * <p>Unsynced writes are fsynced before an eviction, because the operating system may report their failure only to a
 * descriptor that was open at the time. Only a thread that is writing does that, and not to a snapshot: the others may
 * run application code, and an interrupt during the fsync would fail another replica.
 *
 * <p>Reopening detects a replaced file by its key, and so misses a new file that reuses the inode.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // the volatile fields are written under the monitor, and read without it
final class ReplicaFile implements Disk.File {
    /** The directory of a replica's snapshots. */
    private static final String SNAPSHOTS = "snapshots";

    /** Opens an existing file. */
    interface Opener {
        Disk.File open(Path path) throws IOException;
    }

    /** How a call uses the file. */
    private enum Use {
        READ,
        WRITE,
        SYNC
    }

    private final ReplicaDisk disk;
    private final DescriptorLimit limit;
    private final Opener opener;
    private final boolean isSnapshot;

    /** The {@linkplain Disk#fileKey key} that the file must still have when it is reopened. */
    private final @Nullable Object key;

    private volatile Path path;

    /** The calls in progress and the pins. */
    private volatile int users;

    private volatile long lastUsed;

    /** The number of finished writes, and how many of them preceded the last finished fsync. */
    private volatile long writes;

    private volatile long syncedWrites;

    // All guarded by this.
    private Disk.@Nullable File file;
    private int descriptors;
    private boolean isClosed;

    /** Why the file cannot be reopened; null unless it was deleted or replaced while it was evicted. */
    private @Nullable IOException loss;

    /** The failure of the fsync before an eviction. Every later write and fsync throws it. */
    private @Nullable IOException syncFailure;

    private boolean isSyncFailureReported;

    ReplicaFile(ReplicaDisk disk, DescriptorLimit limit, Path path, @Nullable Object key, Opener opener) {
        this.disk = disk;
        this.limit = limit;
        this.path = path;
        this.key = key;
        this.opener = opener;
        Path directory = path.getParent();
        this.isSnapshot = directory != null && directory.endsWith(SNAPSHOTS);
    }

    /** Takes ownership of the underlying file. */
    synchronized void adopt(Disk.File opened) {
        file = opened;
        count(disk.descriptorsBeforeRead());
        lastUsed = limit.now();
    }

    Path path() {
        return path;
    }

    long lastUsed() {
        return lastUsed;
    }

    boolean isInUse() {
        return users > 0;
    }

    boolean hasUnsyncedWrites() {
        return writes != syncedWrites;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        Disk.File open = begin(Use.READ);
        try {
            return open.read(target, position);
        } finally {
            end();
        }
    }

    @Override
    public long size() throws IOException {
        Disk.File open = begin(Use.READ);
        try {
            return open.size();
        } finally {
            end();
        }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        Disk.File open = begin(Use.WRITE);
        try {
            open.write(source, position);
        } finally {
            endWrite();
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        Disk.File open = begin(Use.WRITE);
        try {
            open.truncate(size);
        } finally {
            endWrite();
        }
    }

    @Override
    public void sync() throws IOException {
        Disk.File open = begin(Use.SYNC);
        long covered = writes;
        try {
            open.sync();
        } finally {
            endSync(covered); // also after a failure, which the caller sees and which must not be retried
        }
    }

    /** Returns the underlying file, which stays open until the call ends. */
    private Disk.File begin(Use use) throws IOException {
        Disk.File open;
        boolean mayExceedLimit;
        synchronized (this) {
            if (use != Use.READ && syncFailure != null) {
                isSyncFailureReported = true;
                throw syncFailure;
            }
            int before = descriptors;
            open = acquire(use == Use.READ);
            // Opening and reading evict only clean files, so any write may find the limit exceeded.
            mayExceedLimit = descriptors > before || use == Use.WRITE;
        }
        if (mayExceedLimit) {
            limit.enforce(use != Use.READ && !isSnapshot);
        }
        return open;
    }

    private synchronized Disk.File acquire(boolean isForReading) throws IOException {
        Disk.File open = file != null ? file : reopen();
        if (isForReading && descriptors < ReplicaDisk.DESCRIPTORS_AFTER_READ) {
            count(ReplicaDisk.DESCRIPTORS_AFTER_READ);
        }
        users++;
        lastUsed = limit.now();
        return open;
    }

    private synchronized void end() {
        users--;
    }

    private synchronized void endWrite() {
        writes++;
        users--;
    }

    private synchronized void endSync(long covered) {
        syncedWrites = Math.max(syncedWrites, covered);
        users--;
    }

    private Disk.File reopen() throws IOException {
        if (isClosed) {
            throw new IOException(path + " is closed.");
        }
        if (loss != null) {
            throw loss;
        }
        try {
            if (!Objects.equals(key, disk.fileKey(path))) {
                markReplaced();
                throw Objects.requireNonNull(loss);
            }
            Disk.File opened = opener.open(path);
            adopt(opened);
            return opened;
        } catch (NoSuchFileException e) {
            loss = e;
            throw e;
        }
    }

    /** Records that the path leads to another file, so that this one is never reopened. */
    synchronized void markReplaced() {
        loss = new StorageException(DirectoryCheck.describeLoss("The replica's directory", path + " was replaced"));
    }

    /**
     * Opens all descriptors and keeps them until {@link #unpin} or {@link #close}, because the file is about to lose
     * its name.
     *
     * @return false if the file is closed or already lost, and so was not pinned
     */
    synchronized boolean pin() throws IOException {
        Disk.File open;
        try {
            open = acquire(true);
        } catch (IOException e) {
            if (isClosed || loss != null) {
                return false;
            }
            throw e;
        }
        try {
            long unused = open.size(); // opens the descriptor for reading
            return true;
        } catch (NoSuchFileException e) {
            return true; // another program has deleted the file; the descriptor for writing remains
        } catch (IOException | RuntimeException e) {
            users--;
            throw e;
        }
    }

    /** @param name the path under which the file can be reopened */
    synchronized void unpin(Path name) {
        path = name;
        users--;
    }

    /** Closes the descriptors unless the file is in use, and reports how many remain. */
    synchronized void evict(boolean maySync) {
        Disk.File open = file;
        if (open == null || users > 0 || (hasUnsyncedWrites() && !maySync)) {
            count(descriptors);
            return;
        }
        file = null;
        try (open) {
            if (hasUnsyncedWrites()) {
                open.sync();
            }
        } catch (IOException | RuntimeException e) {
            if (hasUnsyncedWrites()) { // never a DiskFullException, after which callers retry
                syncFailure = new IOException("An earlier fsync of " + path + " failed: " + e, e);
            }
        } finally {
            syncedWrites = writes;
            count(0);
        }
    }

    private void count(int held) {
        descriptors = held;
        limit.set(this, held);
    }

    @Override
    public void close() throws IOException {
        try {
            closeDescriptors();
        } finally {
            disk.closed(this);
        }
    }

    private synchronized void closeDescriptors() throws IOException {
        Disk.File open = file;
        isClosed = true;
        file = null;
        count(0);
        if (open != null) {
            open.close();
        }
        if (syncFailure != null && !isSyncFailureReported) {
            isSyncFailureReported = true;
            throw syncFailure;
        }
    }
}
