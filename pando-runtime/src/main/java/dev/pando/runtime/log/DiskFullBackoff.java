package dev.pando.runtime.log;

import dev.pando.storage.store.StorageFullException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the disk is full, and when to retry a write that failed for lack of space. Runs on the node's loop.
 */
public final class DiskFullBackoff {
    private static final long FIRST_BACKOFF_NANOS = 250_000_000;

    private final long maxBackoffNanos;
    private @Nullable StorageFullException failure;
    private long backoffNanos;
    private long retryAtNanos;

    /** How many bytes must be written successfully before the disk no longer counts as full. */
    private long requiredBytes;

    /** Bytes written successfully since the last failure. */
    private long writtenBytes;

    private DiskFullBackoff(long maxBackoffNanos) {
        this.maxBackoffNanos = maxBackoffNanos;
    }

    /** Retries at a short, fixed interval, for attempts that cost nothing while the disk is full. */
    static DiskFullBackoff fixed() {
        return new DiskFullBackoff(FIRST_BACKOFF_NANOS);
    }

    /** Retries with exponential back-off, for attempts that briefly use up the remaining space. */
    public static DiskFullBackoff exponential() {
        return new DiskFullBackoff(32 * FIRST_BACKOFF_NANOS);
    }

    public void recordFailure(StorageFullException cause, long nowNanos) {
        recordFailure(cause, 0, nowNanos);
    }

    /** Records that a write of this many bytes failed on a full disk. */
    void recordFailure(StorageFullException cause, long bytes, long nowNanos) {
        boolean isNew = failure == null || backoffNanos == 0;
        backoffNanos = isNew ? FIRST_BACKOFF_NANOS : Math.min(maxBackoffNanos, 2 * backoffNanos);
        retryAtNanos = nowNanos + backoffNanos;
        requiredBytes = failure == null ? bytes : Math.max(requiredBytes, bytes);
        writtenBytes = 0;
        failure = cause;
    }

    /**
     * Records a successful write, which may only have used the rest of a preallocated file. The next write may be tried
     * at once.
     */
    void recordSuccess(long bytes, long nowNanos) {
        writtenBytes += bytes;
        retryAtNanos = nowNanos;
        if (writtenBytes >= requiredBytes) {
            recordSpaceAvailable();
        }
    }

    /** How many bytes to try next: few at first, then as many as have succeeded so far, so that the amount doubles. */
    long bytesToTry() {
        return Math.max(1, writtenBytes);
    }

    public void recordSpaceAvailable() {
        failure = null;
    }

    /** Allows an immediate retry because files were deleted. */
    void allowImmediateRetry() {
        backoffNanos = 0;
    }

    public boolean isFull() {
        return failure != null;
    }

    /** The last failure; null if the disk is not full. */
    @Nullable StorageFullException failure() {
        return failure;
    }

    public boolean isRetryDue(long nowNanos) {
        return backoffNanos == 0 || nowNanos - retryAtNanos >= 0;
    }
}
