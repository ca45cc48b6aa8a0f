package dev.pando.runtime.metrics;

import dev.pando.Vitals;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A histogram of recent latencies, with 16 buckets for each power of two. Recording takes a few additions and allocates
 * only when a new time window starts.
 *
 * <p>One loop records and any thread reads; a reader may miss a concurrent update.
 */
public final class LatencyHistogram {
    /** The length of a window. A read covers the current window and the previous one. */
    private static final long WINDOW_NANOS = 30_000_000_000L;

    /** Below this value, each microsecond has its own bucket. */
    private static final int EXACT = 32;

    private static final int PER_DOUBLING = 16;

    /** Latencies above 2^32 microseconds (over an hour) count in the last bucket. */
    private static final int MAX_BITS = 32;

    private static final int BUCKETS = EXACT + (MAX_BITS - 5) * PER_DOUBLING;

    private final AtomicLong count = new AtomicLong();
    private final AtomicLong totalNanos = new AtomicLong();
    private volatile Window current;
    private volatile Window before;

    private record Window(long sinceNanos, AtomicIntegerArray counts) {
        Window(long sinceNanos) {
            this(sinceNanos, new AtomicIntegerArray(BUCKETS));
        }
    }

    public LatencyHistogram(long nowNanos) {
        current = new Window(nowNanos);
        before = current;
    }

    /** Records {@code times} operations that took {@code nanos} each and ended now. */
    void record(long nanos, long times, long nowNanos) {
        if (nowNanos - current.sinceNanos >= WINDOW_NANOS) {
            boolean isLate = nowNanos - current.sinceNanos >= 2 * WINDOW_NANOS;
            Window next = new Window(nowNanos);
            before = isLate ? next : current;
            current = next;
        }
        count.lazySet(count.get() + times);
        totalNanos.lazySet(totalNanos.get() + times * nanos);
        AtomicIntegerArray counts = current.counts;
        int bucket = bucket(nanos / 1_000);
        counts.lazySet(bucket, counts.get(bucket) + (int) times);
    }

    Vitals.Latency read(long nowNanos) {
        long[] counts = new long[BUCKETS];
        Window latest = current;
        Window former = before;
        long inAll = add(latest, nowNanos, counts);
        if (former.sinceNanos != latest.sinceNanos) {
            inAll += add(former, nowNanos, counts);
        }
        return new Vitals.Latency(
                count.get(),
                totalNanos.get() / 1_000,
                percentile(counts, inAll, 0.5),
                percentile(counts, inAll, 0.9),
                percentile(counts, inAll, 0.99),
                percentile(counts, inAll, 0.999),
                percentile(counts, inAll, 1));
    }

    /** Adds a window's counts unless the window is too old, and returns how many it added. */
    private static long add(Window window, long nowNanos, long[] counts) {
        long added = 0;
        if (nowNanos - window.sinceNanos < 2 * WINDOW_NANOS) {
            for (int i = 0; i < BUCKETS; i++) {
                int here = window.counts.get(i);
                counts[i] += here;
                added += here;
            }
        }
        return added;
    }

    private static long percentile(long[] counts, long inAll, double share) {
        long wanted = Math.max(1, (long) Math.ceil(inAll * share));
        long seen = 0;
        for (int i = 0; i < BUCKETS && inAll > 0; i++) {
            seen += counts[i];
            if (seen >= wanted) {
                return longest(i);
            }
        }
        return 0;
    }

    private static int bucket(long micros) {
        if (micros < EXACT) {
            return (int) Math.max(0, micros);
        }
        int bits = Long.SIZE - Long.numberOfLeadingZeros(micros);
        if (bits > MAX_BITS) {
            return BUCKETS - 1;
        }
        int step = (int) (micros >>> (bits - 5)) - PER_DOUBLING; // the 4 bits after the first
        return EXACT + (bits - 6) * PER_DOUBLING + step;
    }

    /** Returns a bucket's upper bound, in microseconds. */
    private static long longest(int bucket) {
        if (bucket < EXACT) {
            return bucket;
        }
        int bits = (bucket - EXACT) / PER_DOUBLING + 6;
        int step = (bucket - EXACT) % PER_DOUBLING + PER_DOUBLING;
        return ((step + 1L) << (bits - 5)) - 1;
    }
}
