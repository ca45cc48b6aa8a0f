package dev.pando.runtime.statemachine;

import java.util.concurrent.TimeUnit;

/**
 * Spaces out the repairs of a member that keeps diverging. Each repair costs the leader a snapshot, and lets the member
 * return wrong results until the next detection. Not thread-safe.
 */
final class RepairBackoff {
    /** Long enough for a leader that has also diverged to find that out. */
    private static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int FACTOR = 4;

    private long delayNanos;
    private long divergedNanos;

    /** Returns the delay for a new divergence. It starts over once a repair has held for the longest delay. */
    long nextDelayNanos(long nowNanos) {
        boolean isRecurring = delayNanos != 0 && nowNanos - divergedNanos < delayNanos + MAX_DELAY_NANOS;
        delayNanos = isRecurring ? Math.min(FACTOR * delayNanos, MAX_DELAY_NANOS) : MIN_DELAY_NANOS;
        divergedNanos = nowNanos;
        return delayNanos;
    }
}
