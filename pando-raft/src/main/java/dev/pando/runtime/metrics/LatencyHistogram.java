package dev.pando.runtime.metrics;

import dev.pando.Vitals;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How long something took, of late: counted in buckets that are the wider the longer it took, 16 for each doubling. To record
 * costs some additions, and allocates nothing but a new window now and then.
 *
 * <p>One loop records, any thread reads; a reader may miss what is being recorded.
 */
public final class LatencyHistogram {
    /** What is read is of this window and the one before. */
    private static final long WINDOW_NANOS = 30_000_000_000L;

    /** Up to here each microsecond has a bucket of its own. */
    private static final int EXACT = 32;

    private static final int PER_DOUBLING = 16;

    /** An hour and more: longer is counted as that. */
    private static final int MAX_BITS = 32;

    private static final int BUCKETS = EXACT + (MAX_BITS - 5) * PER_DOUBLING;

    private final AtomicLong count = new AtomicLong();
    private final AtomicLong totalNanos = new AtomicLong();
    private volatile Window current;
    private volatile Window before;

    /** What was recorded from a time on. */
    private record Window(long sinceNanos, AtomicIntegerArray counts) {
        Window(long sinceNanos) {
            this(sinceNanos, new AtomicIntegerArray(BUCKETS));
        }
    }

    public LatencyHistogram(long nowNanos) {
        current = new Window(nowNanos);
        before = current;
    }

    /** So many things took so long, and have ended now. */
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

    /** Nothing where all of it is too long ago. */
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
        for (int i = 0; i < BUCKETS; i++) {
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

    /** In microseconds: the most that is counted in a bucket. */
    private static long longest(int bucket) {
        if (bucket < EXACT) {
            return bucket;
        }
        int bits = (bucket - EXACT) / PER_DOUBLING + 6;
        int step = (bucket - EXACT) % PER_DOUBLING + PER_DOUBLING;
        return ((step + 1L) << (bits - 5)) - 1;
    }
}
