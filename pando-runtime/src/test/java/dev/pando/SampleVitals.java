package dev.pando;

/** Synthetic metrics for tests. */
public final class SampleVitals {
    private SampleVitals() {}

    /** Returns metrics with distinct, consecutive values that start at {@code first}. */
    public static Vitals of(long first) {
        long n = first;
        return new Vitals(
                n++,
                new Vitals.Storage(n++, n++, n++, n++, n++, n++, n++, n++, n++),
                new Vitals.Appends(n++, n++, new Vitals.Latency(n++, n++, n++, n++, n++, n++, n++)),
                new Vitals.Writes(n++, new Vitals.Latency(n++, n++, n++, n++, n++, n++, n++)),
                new Vitals.Elections(n++, n++),
                new Vitals.Network(n++, n++, n++),
                new Vitals.Waiting(n++, n++, n++),
                n++,
                n++,
                new Vitals.Archive(n++, n));
    }
}
