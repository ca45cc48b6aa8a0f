package dev.pando.bench.load;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Counts calls by their duration, with a resolution of 3%. Thread-safe. */
public final class Latencies {
    private static final int BUCKETS_PER_E = 32;

    /** Enough for a minute, in nanoseconds. */
    private static final int BUCKETS = 25 * BUCKETS_PER_E;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

    public void add(long nanos) {
        counts.incrementAndGet(Math.min(BUCKETS - 1, (int) (Math.log(nanos + 1.0) * BUCKETS_PER_E)));
    }

    /** Adds the calls of another process. */
    public void addAll(String encoded) {
        String[] added = encoded.split(",", -1);
        for (int i = 0; i < BUCKETS; i++) {
            counts.addAndGet(i, Long.parseLong(added[i]));
        }
    }

    public String encode() {
        return IntStream.range(0, BUCKETS)
                .mapToObj(i -> Long.toString(counts.get(i)))
                .collect(Collectors.joining(","));
    }

    public long count() {
        return IntStream.range(0, BUCKETS).mapToLong(counts::get).sum();
    }

    public double p99Ms() {
        long slower = count() / 100;
        int bucket = BUCKETS - 1;
        for (; counts.get(bucket) <= slower && bucket > 0; bucket--) {
            slower -= counts.get(bucket);
        }
        return Math.exp((bucket + 0.5) / BUCKETS_PER_E) / 1e6;
    }
}
