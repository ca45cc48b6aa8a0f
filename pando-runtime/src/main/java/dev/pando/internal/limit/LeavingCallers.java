package dev.pando.internal.limit;

/**
 * Orders a queue whose callers give up (<em>leave</em>) without a stated timeout. In arrival order, each call would
 * start just before its caller leaves, and none would succeed. While callers leave, the newest calls therefore go
 * first. Only a call that has waited much longer than the last one that left precedes them. Not thread-safe.
 */
public final class LeavingCallers {

    /** A caller has outwaited those that left once it has waited this many times as long. */
    private static final double OUTWAITING_FACTOR = 1.5;

    /** For how long the last caller that left had waited; 0 if none has left. */
    private long leftAfterNanos;

    private long leftAtNanos;

    public void noteLeaving(long waitedNanos, long nowNanos) {
        leftAfterNanos = waitedNanos;
        leftAtNanos = nowNanos;
    }

    /** Returns whether a caller left recently. A caller that waited for 2 s counts for 2 s after it left. */
    public boolean areLeaving(long nowNanos) {
        return leftAfterNanos > 0 && nowNanos - leftAtNanos <= leftAfterNanos;
    }

    public boolean areOutwaitedBy(long waitedNanos) {
        return waitedNanos > leftAfterNanos * OUTWAITING_FACTOR;
    }

    /** Orders two calls by their waits: those that have outwaited, oldest first, then the others, newest first. */
    public int compareWaits(long oneNanos, long otherNanos) {
        if (areOutwaitedBy(oneNanos) || areOutwaitedBy(otherNanos)) {
            return Long.compare(otherNanos, oneNanos);
        }
        return Long.compare(oneNanos, otherNanos);
    }
}
