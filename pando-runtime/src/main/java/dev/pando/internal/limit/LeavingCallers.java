package dev.pando.internal.limit;

/**
 * Decides the order of a queue whose callers leave without having stated a timeout. In arrival order, each call would
 * start just before its caller leaves, and none would succeed. While callers are leaving, the newest calls therefore go
 * first, after those that have outwaited the callers that left. Not thread-safe.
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

    /** Returns whether the last caller left more recently than it had waited. */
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
