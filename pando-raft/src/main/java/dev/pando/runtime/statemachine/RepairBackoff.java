package dev.pando.runtime.statemachine;

import java.util.concurrent.TimeUnit;

/**
 * A member whose state has diverged or is corrupt repairs itself from a snapshot. If the cause persists, the state soon
 * goes wrong again. Each repair may cost the leader a snapshot, and lets the member return wrong results until the next
 * detection, so this class makes the delay before a repair grow. Not thread-safe.
 */
final class RepairBackoff {
    /** Long enough for a leader that has also diverged to find that out. */
    private static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int FACTOR = 4;

    /** The last delay; 0 before the first failure. */
    private long delayNanos;

    private long lastFailureNanos;

    /**
     * Records a failure, and returns the delay before its repair. The delay starts over once a repair has held for an
     * hour.
     */
    long nextDelayNanos(long nowNanos) {
        long sinceRepairNanos = nowNanos - lastFailureNanos - delayNanos;
        boolean isRecurring = delayNanos != 0 && sinceRepairNanos < MAX_DELAY_NANOS;
        delayNanos = isRecurring ? Math.min(FACTOR * delayNanos, MAX_DELAY_NANOS) : MIN_DELAY_NANOS;
        lastFailureNanos = nowNanos;
        return delayNanos;
    }
}
