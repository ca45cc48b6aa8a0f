package dev.pando.http.request;

import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Enforces a minimum transfer rate for a request body. Otherwise a client could hold memory indefinitely by trickling
 * bytes, without ever reaching the idle timeout. Not thread-safe.
 */
public final class MinimumRate {
    /** Time allowed regardless of how few bytes have arrived. */
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    static final int MIN_BYTES_PER_SECOND = 16 << 10;

    private final LongSupplier nanoTime;
    private long beganNanos;
    private long bytes;

    /** Starts measuring now. */
    public MinimumRate(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        restart();
    }

    /** Restarts the measurement. */
    public void restart() {
        beganNanos = nanoTime.getAsLong();
        bytes = 0;
    }

    /**
     * Records received bytes.
     *
     * @throws ProblemException if the transfer is too slow
     */
    public void received(int count) {
        bytes += count;
        long allowedNanos = GRACE_NANOS + bytes * TimeUnit.SECONDS.toNanos(1) / MIN_BYTES_PER_SECOND;
        long tookNanos = nanoTime.getAsLong() - beganNanos;
        if (tookNanos > allowedNanos) {
            throw new ProblemException(
                    Problem.TOO_SLOW,
                    bytes + " bytes of the request body arrived in " + TimeUnit.NANOSECONDS.toSeconds(tookNanos)
                            + " s; the minimum rate is " + (MIN_BYTES_PER_SECOND >> 10) + " KiB/s.");
        }
    }
}
