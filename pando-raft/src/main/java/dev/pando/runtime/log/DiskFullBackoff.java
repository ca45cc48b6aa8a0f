package dev.pando.runtime.log;

import dev.pando.storage.StorageFullException;
import org.jspecify.annotations.Nullable;

/**
 * Whether the disk has room, as far as is known, and when to try it again where it had none. Owned by the node's loop.
 */
public final class DiskFullBackoff {
    private static final long FIRST_PAUSE_NANOS = 250_000_000;

    private final long longestPauseNanos;
    private @Nullable StorageFullException lack;
    private long pauseNanos;
    private long againNanos;

    /** What there has to be room for before there is room again. */
    private long refusedBytes;

    /** What there was room for since there was none. */
    private long takenBytes;

    private DiskFullBackoff(long longestPauseNanos) {
        this.longestPauseNanos = longestPauseNanos;
    }

    /** For attempts that cost nothing where there is still none. */
    static DiskFullBackoff askedOften() {
        return new DiskFullBackoff(FIRST_PAUSE_NANOS);
    }

    /** For attempts each of which fills what room there is for a moment: soon at first, and later seldom. */
    public static DiskFullBackoff askedSeldom() {
        return new DiskFullBackoff(32 * FIRST_PAUSE_NANOS);
    }

    /** There was none. */
    public void lacks(StorageFullException cause, long nowNanos) {
        lacks(cause, 0, nowNanos);
    }

    /** There was none for so much. */
    void lacks(StorageFullException cause, long bytes, long nowNanos) {
        boolean isNew = lack == null || pauseNanos == 0;
        pauseNanos = isNew ? FIRST_PAUSE_NANOS : Math.min(longestPauseNanos, 2 * pauseNanos);
        againNanos = nowNanos + pauseNanos;
        refusedBytes = lack == null ? bytes : Math.max(refusedBytes, bytes);
        takenBytes = 0;
        lack = cause;
    }

    /** There was some for so much: what is left of a file that was filled before, or more. The next piece is worth trying at once. */
    void took(long bytes, long nowNanos) {
        takenBytes += bytes;
        againNanos = nowNanos;
        if (takenBytes >= refusedBytes) {
            isThere();
        }
    }

    /** How much to try at once: little at first, and then as much as there was room for, so that it doubles. */
    long bytesToTry() {
        return Math.max(1, takenBytes);
    }

    /** There was some. */
    public void isThere() {
        lack = null;
    }

    /** Something was deleted, so that it is worth trying at once. */
    void made() {
        pauseNanos = 0;
    }

    public boolean isLacking() {
        return lack != null;
    }

    /** What there was no room for; null if there was room. */
    @Nullable StorageFullException lack() {
        return lack;
    }

    /** Whether to try again. */
    public boolean mayBeThere(long nowNanos) {
        return pauseNanos == 0 || nowNanos - againNanos >= 0;
    }
}
