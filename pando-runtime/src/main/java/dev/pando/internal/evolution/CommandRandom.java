package dev.pando.internal.evolution;

import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.format.Checksums;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The generator behind {@code CommandContext.random()}: xoshiro256** by Blackman and Vigna. Replicated state depends on
 * its output, so the output must never change. It therefore overrides each method whose algorithm the JDK leaves open.
 * Not thread-safe.
 */
public final class CommandRandom implements RandomGenerator {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    private static final int MIXING_ROUNDS = 3;

    // The 256 bits of state. The names, and the constants in nextLong(), are those of the published algorithm.
    private long s0;
    private long s1;
    private long s2;
    private long s3;

    /** Each mixing step can be inverted, so different arguments give different states. */
    private CommandRandom(long seed, long index, long term, long stream) {
        s0 = seed;
        s1 = index;
        s2 = term;
        s3 = stream;
        for (int round = 0; round < MIXING_ROUNDS; round++) {
            s0 += Checksums.extend(GOLDEN_RATIO, s3);
            s1 += Checksums.extend(GOLDEN_RATIO, s0);
            s2 += Checksums.extend(GOLDEN_RATIO, s1);
            s3 += Checksums.extend(GOLDEN_RATIO, s2);
        }
    }

    /**
     * Returns the generator for one log entry. A deadline and a command at that entry use it one after the other.
     *
     * @param seed the catalog's seed at that entry; 0 selects the generator of protocol levels 1 to 3
     */
    public static RandomGenerator of(long seed, long index, long term, int machine) {
        return seed == 0
                ? new SplittableRandom(index * GOLDEN_RATIO ^ term)
                : new CommandRandom(seed, index, term, machine);
    }

    /** Returns the seed that a cluster records for its new entries; never 0. */
    public static long seedOf(ClusterId cluster) {
        long seed = Checksums.extend(Checksums.extend(GOLDEN_RATIO, cluster.high()), cluster.low());
        return seed != 0 ? seed : 1;
    }

    /**
     * Returns the list of state machines for a restored or recovered cluster, with seeds derived from the new cluster's
     * id. A seed of 0 stays, because it selects the older generator.
     */
    public static List<CatalogEntry> reseed(List<CatalogEntry> catalog, ClusterId cluster) {
        return catalog.stream()
                .map(entry -> entry.seed() == 0 ? entry : withSeed(entry, seedOf(cluster)))
                .toList();
    }

    private static CatalogEntry withSeed(CatalogEntry entry, long seed) {
        return new CatalogEntry(entry.name(), entry.kind(), entry.isRetired(), entry.version(), seed);
    }

    @Override
    public long nextLong() {
        long result = Long.rotateLeft(s1 * 5, 7) * 9;
        long shifted = s1 << 17;
        s2 ^= s0;
        s3 ^= s1;
        s1 ^= s2;
        s0 ^= s3;
        s2 ^= shifted;
        s3 = Long.rotateLeft(s3, 45);
        return result;
    }

    @Override
    public long nextLong(long bound) {
        return nextLong(0, bound);
    }

    @Override
    public long nextLong(long origin, long bound) {
        if (origin >= bound) {
            throw invalidRange(origin, bound);
        }
        // Rejection sampling: take just enough random bits for the range, and retry while they exceed it.
        long maxOffset = bound - origin - 1; // unsigned
        long mask = -1L >>> Long.numberOfLeadingZeros(maxOffset | 1);
        long offset;
        do {
            offset = nextLong() & mask;
        } while (Long.compareUnsigned(offset, maxOffset) > 0);
        return origin + offset;
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(0, bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
        return (int) nextLong(origin, bound);
    }

    @Override
    public void nextBytes(byte[] bytes) {
        long bits = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (i % Long.BYTES == 0) {
                bits = nextLong();
            }
            bytes[i] = (byte) bits;
            bits >>>= Byte.SIZE;
        }
    }

    @Override
    public double nextDouble(double bound) {
        return nextDouble(0, bound);
    }

    @Override
    public double nextDouble(double origin, double bound) {
        if (!Double.isFinite(origin) || !Double.isFinite(bound) || origin >= bound) {
            throw invalidRange(origin, bound);
        }
        double fraction = nextDouble();
        double value = (1 - fraction) * origin + fraction * bound;
        return Math.max(origin, Math.min(value, Math.nextDown(bound)));
    }

    @Override
    public float nextFloat(float bound) {
        return nextFloat(0, bound);
    }

    @Override
    public float nextFloat(float origin, float bound) {
        return Math.min((float) nextDouble(origin, bound), Math.nextDown(bound));
    }

    @Override
    public double nextExponential() {
        return -StrictMath.log1p(-nextDouble());
    }

    /** Uses the Box-Muller transform. */
    @Override
    public double nextGaussian() {
        double radius = StrictMath.sqrt(2 * nextExponential());
        return radius * StrictMath.cos(2 * Math.PI * nextDouble());
    }

    @Override
    public double nextGaussian(double mean, double stddev) {
        if (stddev < 0) {
            throw new IllegalArgumentException("The standard deviation must be 0 or more, but was " + stddev + ".");
        }
        return mean + stddev * nextGaussian();
    }

    private static IllegalArgumentException invalidRange(Number origin, Number bound) {
        return new IllegalArgumentException("The range from " + origin + " to " + bound + " is empty or not finite.");
    }
}
