package dev.pando.transport.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential back-off with jitter. The delay's ceiling doubles after each failure up to a limit, and each delay is
 * random between half the ceiling and the ceiling, so that callers that failed together do not retry together.
 *
 * <p>This class only computes delays; the caller does the waiting. Not thread-safe.
 */
public final class Backoff {
    private final long minNanos;
    private final long maxNanos;
    private final RandomGenerator random;

    /** The upper bound of the next delay, between min and max. */
    private long ceilingNanos;

    /**
     * @param min the ceiling of the first delay; above 0
     * @param max the ceiling of all delays; at least {@code min}
     * @param random the source of jitter; seed it for reproducible runs
     */
    public Backoff(Duration min, Duration max, RandomGenerator random) {
        if (min.isNegative() || min.isZero() || max.compareTo(min) < 0) {
            throw new IllegalArgumentException(
                    "A back-off needs 0 < min <= max, but min is " + min + " and max is " + max + ".");
        }
        this.minNanos = min.toNanos();
        this.maxNanos = max.toNanos();
        this.random = random;
        this.ceilingNanos = minNanos;
    }

    /** Records a failure and returns the nanoseconds to wait before retrying. */
    public long nextDelayNanos() {
        long ceiling = ceilingNanos;
        ceilingNanos = ceiling > maxNanos / 2 ? maxNanos : 2 * ceiling;
        long half = ceiling / 2;
        return ceiling - half + random.nextLong(half + 1);
    }

    /** Resets the delay after a success. */
    public void reset() {
        ceilingNanos = minNanos;
    }
}
