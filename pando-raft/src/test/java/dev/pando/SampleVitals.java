package dev.pando;

/** Measurements that nobody has made. */
public final class SampleVitals {
    private SampleVitals() {}

    /** Each number is another one, from {@code first} on. */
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
                n);
    }
}
