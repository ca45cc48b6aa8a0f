package dev.pando.testkit.world;

import dev.pando.transport.testing.ManualScheduler;

/** Models the latency of a machine's CPU or disk, either of which can be slowed down or stalled. */
final class Pace {
    private final ManualScheduler scheduler;
    private final Dice dice;
    private final long usualNanos;
    private int slowness = 1;
    private long standsUntilNanos;

    /**
     * Creates the model.
     *
     * @param usualNanos the maximum latency without faults
     */
    Pace(ManualScheduler scheduler, Dice dice, long usualNanos) {
        this.scheduler = scheduler;
        this.dice = dice;
        this.usualNanos = usualNanos;
    }

    /** Returns a random delay until an operation requested now completes. */
    long delayNanos() {
        long standing = Math.max(0, standsUntilNanos - scheduler.nowNanos());
        return standing + dice.nextLong(usualNanos * slowness) + 1;
    }

    boolean isStanding() {
        return standsUntilNanos > scheduler.nowNanos();
    }

    void slowBy(int factor) {
        slowness = factor;
    }

    void standFor(long nanos) {
        standsUntilNanos = Math.max(standsUntilNanos, scheduler.nowNanos() + nanos);
    }

    /** Ends any slowdown or stall. */
    void recover() {
        slowness = 1;
        standsUntilNanos = 0;
    }
}
