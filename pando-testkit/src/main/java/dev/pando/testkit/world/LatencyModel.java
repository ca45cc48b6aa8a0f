package dev.pando.testkit.world;

import dev.pando.transport.testing.ManualScheduler;

/** Models the latency of a simulated host's CPU or disk, either of which can be slowed down or stalled. */
final class LatencyModel {
    private final ManualScheduler scheduler;
    private final SeededRandom random;
    private final long usualNanos;
    private int slowness = 1;
    private long stalledUntilNanos;

    /**
     * Creates the model.
     *
     * @param usualNanos the maximum latency without faults
     */
    LatencyModel(ManualScheduler scheduler, SeededRandom random, long usualNanos) {
        this.scheduler = scheduler;
        this.random = random;
        this.usualNanos = usualNanos;
    }

    /** Returns a random delay until an operation requested now completes. */
    long delayNanos() {
        long stallNanos = Math.max(0, stalledUntilNanos - scheduler.nowNanos());
        return stallNanos + random.nextLong(usualNanos * slowness) + 1;
    }

    boolean isStalled() {
        return stalledUntilNanos > scheduler.nowNanos();
    }

    void slowBy(int factor) {
        slowness = factor;
    }

    void stallFor(long nanos) {
        stalledUntilNanos = Math.max(stalledUntilNanos, scheduler.nowNanos() + nanos);
    }

    /** Ends any slowdown or stall. */
    void recover() {
        slowness = 1;
        stalledUntilNanos = 0;
    }
}
