package dev.pando.mutants;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A mutant can send the worker process that tests it into an endless loop. This class detects that by the CPU time that
 * the worker has used since its last output, so that waiting for a CPU on a busy host does not count. A longer
 * wall-clock timeout catches a worker that is blocked.
 */
final class Watchdog {
    /** The wall-clock timeout, as a multiple of the CPU timeout. */
    static final int WALL_CLOCK_FACTOR = 10;

    private final Duration cpuTimeout;
    private long lastOutputBytes = -1;
    private long lastOutputNanos;

    /** The first CPU time reported since the last output; null until there is one. */
    private @Nullable Duration cpuAtLastOutput;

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
            lastOutputNanos = nowNanos;
            cpuAtLastOutput = used;
            return false;
        }
        if (cpuAtLastOutput == null) {
            cpuAtLastOutput = used;
        }
        boolean exceedsCpuTimeout = used != null
                && cpuAtLastOutput != null
                && used.minus(cpuAtLastOutput).compareTo(cpuTimeout) > 0;
        boolean exceedsWallClockTimeout = nowNanos - lastOutputNanos > WALL_CLOCK_FACTOR * cpuTimeout.toNanos();
        return exceedsCpuTimeout || exceedsWallClockTimeout;
    }
}
