package dev.pando.cli.lab.demo;

import java.time.Duration;

/**
 * Tracks the longest time during which requests were pending and none was answered. Times come from
 * {@link System#nanoTime}. Not thread-safe.
 */
final class Gaps {
    private long waiting;
    /** Time of the last response, or of the first request after an idle period. Valid while requests are pending. */
    private long sinceNs;

    private long longestNs;

    void submitted(long nowNs) {
        if (waiting == 0) {
            sinceNs = nowNs;
        }
        waiting++;
    }

    void answered(long nowNs) {
        longestNs = Math.max(longestNs, nowNs - sinceNs);
        sinceNs = nowNs;
        waiting--;
    }

    Duration longest() {
        return Duration.ofNanos(longestNs);
    }
}
