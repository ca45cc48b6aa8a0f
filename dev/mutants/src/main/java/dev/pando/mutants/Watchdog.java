package dev.pando.mutants;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects a hung worker by the CPU time that it has used since its last output, so that waiting for a CPU on a busy
 * host does not count. A longer wall-clock timeout catches a worker that is blocked.
 */
final class Watchdog {
    /** The wall-clock timeout, as a multiple of the CPU timeout. */
    static final int WALL_CLOCK_FACTOR = 10;

    private final Duration cpuTimeout;
    private long lastOutputBytes = -1;
    private long sinceNanos;

    /** The first CPU time reported since the last output; null until there is one. */
    private @Nullable Duration usedThen;

    Watchdog(Duration cpuTimeout) {
        this.cpuTimeout = cpuTimeout;
    }

    /**
     * Records a sample of the worker's progress.
     *
     * @param outputBytes the total size of the worker's output
     * @param used the worker's total CPU time, or null if it is unavailable
     * @return whether the worker counts as hung
     */
    boolean isHung(long outputBytes, @Nullable Duration used, long nowNanos) {
        if (outputBytes != lastOutputBytes) {
            lastOutputBytes = outputBytes;
            sinceNanos = nowNanos;
            usedThen = used;
            return false;
        }
        if (usedThen == null) {
            usedThen = used;
        }
        boolean hasWorked =
                used != null && usedThen != null && used.minus(usedThen).compareTo(cpuTimeout) > 0;
        return hasWorked || nowNanos - sinceNanos > WALL_CLOCK_FACTOR * cpuTimeout.toNanos();
    }
}
