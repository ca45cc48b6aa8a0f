package dev.pando.testkit.world;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A SplitMix64 random source. Unlike the JDK's generators, it guarantees the same sequence on every Java version, so
 * that seeds stay reproducible.
 */
public final class SeededRandom implements RandomGenerator {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    private long state;

    public SeededRandom(long seed) {
        state = seed;
    }

    /**
     * Returns an independent source for one purpose, so that consuming numbers for one purpose does not affect another.
     * The purpose string is part of the seed: changing it changes every run.
     */
    public static SeededRandom forPurpose(long seed, String purpose) {
        long mixed = mix(seed);
        for (int i = 0; i < purpose.length(); i++) {
            mixed = mix(mixed + purpose.charAt(i));
        }
        return new SeededRandom(mixed);
    }

    /** Returns a new, independent source that is seeded from this one. */
    public SeededRandom split() {
        return new SeededRandom(nextLong());
    }

    @Override
    public long nextLong() {
        state += GOLDEN_GAMMA;
        return mix(state);
    }

    /** Mixes the bits of a number (the SplitMix64 finalizer). */
    public static long mix(long number) {
        long z = number;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    @Override
    public long nextLong(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("The bound must be positive, but was " + bound + ".");
        }
        return Long.remainderUnsigned(nextLong(), bound);
    }

    @Override
    public long nextLong(long origin, long bound) {
        return origin + nextLong(bound - origin);
    }

    @Override
    public int nextInt() {
        return (int) (nextLong() >>> 32);
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
        return (int) nextLong(origin, bound);
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    /** Returns true with a probability of {@code perMille} in 1,000. */
    public boolean happens(int perMille) {
        return nextInt(1_000) < perMille;
    }

    /** Returns a random element of the list. */
    public <T> T oneOf(List<T> these) {
        return these.get(nextInt(these.size()));
    }

    /** Returns a number from {@code shortest} to {@code longest}, biased towards small values. */
    public long skewed(long shortest, long longest) {
        double randomValue = nextDouble();
        return shortest + (long) ((longest - shortest) * randomValue * randomValue);
    }
}
