package dev.pando.http.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts recent invalid bearer tokens per client address, so that responses to repeat offenders can be delayed.
 * Thread-safe.
 */
public final class InvalidTokenTracker {
    public static final int MAX_WRONG = 10;
    private static final int MAX_ADDRESSES = 10_000;
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanoTime;

    /** Guarded by this. The oldest entry is evicted first. */
    private final Map<String, Count> counts = new LinkedHashMap<>();

    /** The invalid tokens in a one-minute window that starts with the first of them. */
    private static final class Count {
        private final long beganNanos;
        private int wrong;

        private Count(long beganNanos) {
            this.beganNanos = beganNanos;
        }
    }

    public InvalidTokenTracker(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public synchronized void add(String address) {
        long now = nanoTime.getAsLong();
        Count count = counts.get(address);
        if (count == null || now - count.beganNanos >= WINDOW_NANOS) {
            counts.remove(address);
            count = new Count(now);
            counts.put(address, count);
        }
        count.wrong++;
        if (counts.size() > MAX_ADDRESSES) {
            counts.remove(counts.keySet().iterator().next());
        }
    }

    /** Returns whether the address has sent too many invalid tokens for it to be a mistake. */
    public synchronized boolean areTooMany(String address) {
        Count count = counts.get(address);
        return count != null && count.wrong >= MAX_WRONG && nanoTime.getAsLong() - count.beganNanos < WINDOW_NANOS;
    }
}
