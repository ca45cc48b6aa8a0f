package dev.pando.storage.wal.write;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates spares, the files that will become log segments, filled with zeros and fsynced: in the background if
 * possible, otherwise on demand. Filling the space before entries are accepted into it detects a full disk while no
 * data is at risk. While the disk has plenty of space, spares are sparse files of the same length instead if each fsync
 * writes many bytes ({@link LargeWriteDetector}), or if the log is one of many. Thread-safe.
 *
 * <p>Java has no {@code fallocate}, so filling writes every byte twice. If another process takes the space of a sparse
 * segment, the member stops without losing acknowledged data.
 */
public final class SegmentPreallocator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentPreallocator.class);

    /** The size of one zero-filling write, which bounds how long a concurrent fsync of the log waits. */
    private static final int CHUNK_BYTES = 128 << 10;

    /**
     * The maximum interval, in attempts, between real allocations while a full disk reports no additional free space.
     */
    private static final int MAX_SKIPPED_ATTEMPTS = 32;

    /**
     * Spares are always filled if the disk has space for fewer segments than this. No other process is expected to use
     * that much before the next check.
     */
    private static final int MIN_FREE_SEGMENTS = 32;

    /** Spares are also always filled if the disk has less free space than this. */
    private static final long MIN_FREE_BYTES = 1 << 30;

    /** Block-aligned, so that it is written without a copy. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CHUNK_BYTES + Disk.BLOCK_BYTES)
            .alignedSlice(Disk.BLOCK_BYTES)
            .limit(CHUNK_BYTES)
            .slice()
            .asReadOnlyBuffer();

    private final Disk disk;
    private final Path directory;
    private final LogOptions options;

    /** Distinguishes this store's spare files from those that an earlier run left. */
    private final String prefix;

    private final Deque<Spare> ready = new ArrayDeque<>(); // guarded by this
    private boolean preparing; // guarded by this

    /** Whether the background task has started. It runs on another thread than any that sees this as true. */
    private boolean filling; // guarded by this

    private boolean closed; // guarded by this

    /** Whether zero-filling costs more than allocating space on each write. */
    private boolean isSparseWanted; // guarded by this

    /**
     * Whether the last allocation found the disk full. Background preallocation then pauses until an on-demand
     * allocation succeeds, because it would take space that other writers need.
     */
    private boolean isDiskFull; // guarded by this

    /**
     * The free space at that failure, the size that was requested, and the number of attempts since, including skipped
     * ones.
     */
    private long usableAtFailure; // guarded by this

    private long failedRequestBytes; // guarded by this
    private int attempts; // guarded by this

    private long nextNumber; // guarded by this
    private @Nullable IOException failure; // guarded by this

    /** A file of zeros that is not yet a segment. It is <i>filled</i> if all of its disk space is allocated. */
    public record Spare(Path path, long bytes, boolean isFilled) {}

    public SegmentPreallocator(Disk disk, Path directory, LogOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.prefix = "spare-" + HexFormat.of().toHexDigits(options.random().nextLong()) + "-";
    }

    /**
     * Starts preparing a spare of this size in the background, if one is needed.
     *
     * @throws IOException if an earlier attempt failed for a reason other than a full disk
     */
    void prepareAhead(long bytes) throws IOException {
        synchronized (this) {
            if (failure != null) {
                throw failure;
            }
            boolean isOneReady = !ready.isEmpty()
                    && ready.getFirst().bytes() >= bytes
                    && (isSparseWanted || ready.getFirst().isFilled());
            if (preparing || closed || isDiskFull || isOneReady) {
                return;
            }
            preparing = true;
        }
        try {
            options.background().execute(() -> prepare(bytes));
        } catch (RejectedExecutionException e) {
            synchronized (this) {
                preparing = false; // the spare is created on demand instead
            }
        }
    }

    synchronized void setSparseWanted(boolean condition) {
        isSparseWanted = condition;
    }

    /** Returns whether a filled spare is ready and preferred to a sparse segment. */
    synchronized boolean isPreallocatedSpareWanted() {
        return !isSparseWanted && !ready.isEmpty() && ready.getFirst().isFilled();
    }

    /** Returns whether free space is so low that sparse segments must be filled before it runs out. */
    boolean isDiskSpaceLow() {
        return usableBytes() < Math.max(MIN_FREE_BYTES, (long) MIN_FREE_SEGMENTS * options.segmentBytes());
    }

    private void prepare(long bytes) {
        @Nullable Spare spare = null;
        @Nullable IOException failed = null;
        synchronized (this) {
            if (closed) {
                return;
            }
            filling = true;
        }
        try {
            deleteUnfitSpare(bytes);
            spare = create(bytes);
        } catch (DiskFullException e) {
            recordDiskFull(bytes);
            options.notices()
                    .warn("Not enough disk space to preallocate the next segment of {}: {}", directory, e.toString());
        } catch (IOException e) {
            failed = e;
        } catch (RuntimeException | Error e) {
            failed = new IOException("The next log segment could not be preallocated in " + directory + ": " + e, e);
        } finally {
            prepared(spare, failed); // always, because close() waits for it
        }
    }

    private synchronized void prepared(@Nullable Spare spare, @Nullable IOException failed) {
        preparing = false;
        filling = false;
        failure = closed ? null : failed;
        if (spare != null && !closed) {
            ready.add(spare);
        }
        notifyAll();
    }

    /** Deletes a spare that the log has outgrown, or a sparse one now that writes are small, so that it is replaced. */
    private void deleteUnfitSpare(long bytes) throws IOException {
        Spare unfit;
        synchronized (this) {
            Spare first = ready.peekFirst();
            unfit = first == null || (first.isFilled() && first.bytes() >= bytes) ? null : ready.removeFirst();
        }
        if (unfit != null) {
            disk.delete(unfit.path());
        }
    }

    /** Returns the segment sizes that suit the disk's free space now. */
    SegmentSizes sizes() {
        return SegmentSizes.of(options).within(usableBytes());
    }

    /** Deletes the spare that is ready, if it is larger than this. */
    void deleteReadyAbove(long bytes) {
        Spare unused;
        synchronized (this) {
            unused = ready.isEmpty() || ready.getFirst().bytes() <= bytes ? null : ready.removeFirst();
        }
        if (unused != null) {
            deleteQuietly(unused.path());
        }
    }

    /**
     * Returns a spare of at least the given size, and no smaller than a log's first segment.
     *
     * @throws StorageFullException if the disk is full
     */
    public Spare take(long minBytes) throws IOException {
        return takeSized(Math.max(minBytes, sizes().firstBytes()));
    }

    /** Like {@link #take}, for a size that the caller has chosen from {@link #sizes}. */
    Spare takeSized(long bytes) throws IOException {

        @Nullable Spare prepared = null;
        synchronized (this) {
            // Waiting for the spare in progress is faster than creating a second one.
            awaitWhile(() -> filling && ready.isEmpty());
            if (!ready.isEmpty() && ready.getFirst().bytes() >= bytes) {
                prepared = ready.removeFirst();
            }
        }
        if (prepared != null && (prepared.isFilled() || !isDiskSpaceLow())) {
            return prepared;
        }
        try {
            if (prepared != null) {
                disk.delete(prepared.path()); // it is sparse and may not fit on the disk
            }
            failFastIfStillFull(bytes);
            Spare spare = createReplacingSmaller(bytes);
            if (spare == null) {
                throw new IOException("The log in " + directory + " is closed.");
            }
            synchronized (this) {
                isDiskFull = false;
            }
            return spare;
        } catch (DiskFullException e) {
            recordDiskFull(bytes);
            throw new StorageFullException(directory, bytes, e);
        }
    }

    /** Zero-fills part of a sparse segment, and returns the offset up to which space was allocated. */
    long fill(Disk.File file, long from, long to) throws IOException {
        long at = from;
        try {
            while (at < to) {
                int length = (int) Math.min(CHUNK_BYTES, to - at);
                file.write(ZEROS.slice(0, length), at);
                at += length;
            }
        } catch (DiskFullException e) {
            options.notices()
                    .warn(
                            "Not enough disk space to preallocate more than {} bytes of a segment of {}: {}",
                            at,
                            directory,
                            e.toString());
        }
        try {
            file.sync();
            return at;
        } catch (DiskFullException e) { // the space was not available after all
            return from;
        }
    }

    /** Records that all segments needed for a batch were allocated. */
    synchronized void resetAttempts() {
        attempts = 0;
    }

    /**
     * Fails fast while the disk is still full. Callers retry repeatedly, and each real attempt briefly takes all free
     * space. So an attempt is made only if the disk reports more space than before, or occasionally with back-off,
     * because the reported space may differ from what this process can use.
     */
    private void failFastIfStillFull(long bytes) throws DiskFullException {
        synchronized (this) {
            if (!isDiskFull) {
                return;
            }
        }
        long usable = usableBytes();
        synchronized (this) {
            attempts++;
            boolean isDue = Integer.bitCount(attempts) == 1 || attempts % MAX_SKIPPED_ATTEMPTS == 0;
            boolean hasMore = usable - usableAtFailure >= bytes / 2 || bytes < failedRequestBytes;
            if (!isDue && !(hasMore && usable >= bytes)) {
                throw new DiskFullException("Only " + usable + " bytes of disk space are left.");
            }
        }
    }

    private void recordDiskFull(long bytes) {
        long usable = usableBytes();
        synchronized (this) {
            isDiskFull = true;
            failedRequestBytes = bytes;
            usableAtFailure = usable;
        }
    }

    private long usableBytes() {
        try {
            return disk.usableBytes(directory);
        } catch (IOException e) {
            return -1;
        }
    }

    /** Creates a spare. If the disk is full, deletes a ready spare that is too small for a large entry, and retries. */
    private @Nullable Spare createReplacingSmaller(long bytes) throws IOException {
        try {
            return create(bytes);
        } catch (DiskFullException e) {
            Spare smaller;
            synchronized (this) {
                smaller = ready.pollFirst();
            }
            if (smaller == null) {
                throw e;
            }
            disk.delete(smaller.path());
            return create(bytes);
        }
    }

    private void awaitWhile(BooleanSupplier condition) {
        boolean interrupted = false;
        while (condition.getAsBoolean()) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes back a spare that was not used. */
    void returnUnused(Spare spare) throws IOException {
        boolean kept;
        synchronized (this) {
            kept = spare.bytes() == options.segmentBytes() && ready.isEmpty();
            if (kept) {
                ready.add(spare);
            }
        }
        if (!kept) {
            disk.delete(spare.path());
            long usable = usableBytes();
            synchronized (this) {
                usableAtFailure = usable; // the deleted spare's space was already not enough
            }
        }
    }

    /** Creates a spare; returns null if the log was closed in the meantime. */
    private @Nullable Spare create(long bytes) throws IOException {
        Path path;
        synchronized (this) {
            path = SegmentNames.unfinished(directory, prefix + nextNumber++);
        }
        disk.create(path).close();
        boolean isFilled = !mayBeSparse();
        boolean complete = false;
        try (Disk.File file = disk.openBlocks(path)) {
            complete = fillNew(file, isFilled ? 0 : bytes - Disk.BLOCK_BYTES, bytes);
        } finally {
            if (!complete) {
                deleteQuietly(path);
            }
        }
        return complete ? new Spare(path, bytes, isFilled) : null;
    }

    private boolean mayBeSparse() {
        synchronized (this) {
            if (!isSparseWanted) {
                return false;
            }
        }
        return !isDiskSpaceLow();
    }

    /** @return false if the log was closed in the meantime */
    private boolean fillNew(Disk.File file, long from, long bytes) throws IOException {
        for (long at = from; at < bytes; at += CHUNK_BYTES) {
            if (isClosed()) {
                return false;
            }
            file.write(ZEROS.slice(0, (int) Math.min(CHUNK_BYTES, bytes - at)), at);
        }
        file.sync();
        return !isClosed();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Deletes a file. If that fails, the next start deletes it. */
    private void deleteQuietly(Path path) {
        try {
            disk.delete(path);
        } catch (IOException e) {
            LOG.debug("Could not delete {}.", path, e);
        }
    }

    /**
     * Waits for any running preallocation to stop, so that nothing touches the directory afterwards. The next start
     * deletes unused spares.
     */
    @Override
    public synchronized void close() {
        closed = true;
        awaitWhile(() -> filling);
    }
}
