package dev.pando.lab.process;

import java.time.Duration;

/**
 * Tracks the longest time during which requests were pending and none was acknowledged. Times come from
 * a monotonic clock. Not thread-safe.
 */
public final class GapTracker {
    private long pending;
    /** Time of the last acknowledgement, or of the first request after an idle period. Valid while any is pending. */
    private long sinceNs;

    private long longestNs;

    public void submitted(long nowNs) {
        if (pending == 0) {
            sinceNs = nowNs;
        }
        pending++;
    }

    public void acknowledged(long nowNs) {
        longestNs = Math.max(longestNs, nowNs - sinceNs);
        sinceNs = nowNs;
        pending--;
    }

    public Duration longest() {
        return Duration.ofNanos(longestNs);
    }
}
