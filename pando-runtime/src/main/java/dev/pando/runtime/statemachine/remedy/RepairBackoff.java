package dev.pando.runtime.statemachine.remedy;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A member whose store is corrupt or disagrees with the leader rebuilds it from a snapshot. If the cause persists, the
 * store soon fails again. Each repair is expensive, so this class makes the delay before a repair grow. Not
 * thread-safe.
 */
final class RepairBackoff {
    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int FACTOR = 4;

    private final long firstDelayNanos;
    private final long secondDelayNanos;
    private boolean hasFailed;
    private long delayNanos;
    private long lastFailureNanos;

    private RepairBackoff(Duration first, Duration second) {
        this.firstDelayNanos = first.toNanos();
        this.secondDelayNanos = second.toNanos();
    }

    static RepairBackoff forCorruption() {
        return new RepairBackoff(Duration.ofSeconds(5), Duration.ofSeconds(20));
    }

    /** The second delay is long, because a rollout continues as soon as the member is ready. */
    static RepairBackoff forMismatch() {
        return new RepairBackoff(Duration.ZERO, Duration.ofMinutes(5));
    }

    /**
     * Records a failure, and returns the delay before its repair. The delay starts over once a repair has held for an
     * hour.
     */
    long nextDelayNanos(long nowNanos) {
        long sinceRepairNanos = nowNanos - lastFailureNanos - delayNanos;
        boolean isRecurring = hasFailed && sinceRepairNanos < MAX_DELAY_NANOS;
        long grownNanos = Math.min(Math.max(secondDelayNanos, FACTOR * delayNanos), MAX_DELAY_NANOS);
        delayNanos = isRecurring ? grownNanos : firstDelayNanos;
        hasFailed = true;
        lastFailureNanos = nowNanos;
        return delayNanos;
    }
}
