package dev.pando.runtime.statemachine.remedy;

import java.util.concurrent.TimeUnit;

/**
 * A member whose store is corrupt rebuilds it from a snapshot. If the cause persists, the store is soon corrupt again.
 * Each repair is expensive, so this class makes the delay before a repair grow. Not thread-safe.
 */
final class RepairBackoff {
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
