package dev.pando.lab.demo;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets the lines of the demo's input file be appended at a steady rate until {@link #end} is called. Lines that became
 * due while the appending threads were blocked elsewhere are admitted immediately afterwards.
 */
final class RateLimiter implements Throttle {
    private final double nsPerLine;
    private final LongSupplier clockNs;
    private final long startNs;
    /** One past the highest admitted line. All earlier lines have been admitted, or will be. */
    private long passed;

    private boolean ended;

    /** @param clockNs a clock like {@link System#nanoTime}; the first line is due immediately */
    RateLimiter(int linesPerSecond, LongSupplier clockNs) {
        this.nsPerLine = 1e9 / linesPerSecond;
        this.clockNs = clockNs;
        this.startNs = clockNs.getAsLong();
    }

    @Override
    public synchronized boolean await(long line) throws InterruptedException {
        while (!ended) {
            long leftNs = startNs + (long) (line * nsPerLine) - clockNs.getAsLong();
            if (leftNs <= 0) {
                passed = Math.max(passed, line + 1);
                return true;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        return line < passed;
    }

    /** Stops admitting lines, except those that precede an admitted line. Returns the total, including those. */
    synchronized long end() {
        ended = true;
        notifyAll();
        return passed;
    }
}
