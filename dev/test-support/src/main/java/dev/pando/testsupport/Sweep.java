package dev.pando.testsupport;

import java.util.stream.IntStream;

/**
 * Samples a long loop over seeds or file offsets. If the system property {@code pando.quick} is true, a loop tries a
 * part of its cases. Otherwise it tries all of them.
 *
 * <p>The system property {@code pando.sampleOffset} chooses the part. Successive offsets choose successive parts, so
 * together they try every case.
 */
public final class Sweep {
    /** A prime, so that a sample still reaches every bit position and alignment. */
    private static final int SAMPLED_STRIDE = 7;

    private static final boolean IS_SAMPLED = Boolean.getBoolean("pando.quick");
    private static final int STRIDE = IS_SAMPLED ? SAMPLED_STRIDE : 1;
    private static final int OFFSET = Integer.getInteger("pando.sampleOffset", 0);

    private Sweep() {}

    /** Returns whether this build tries only a part of the cases. */
    public static boolean isSampled() {
        return IS_SAMPLED;
    }

    /** Returns the distance from the start of a loop to the first case to try, given the full sweep's step. */
    public static int first(int fullStep) {
        return fullStep * Math.floorMod(OFFSET, STRIDE);
    }

    /** Returns the distance between the cases to try, given the full sweep's step. */
    public static int step(int fullStep) {
        return fullStep * STRIDE;
    }

    /** Returns how many cases to expect at least, given the number in the full sweep. */
    public static int count(int fullCount) {
        return fullCount / STRIDE;
    }

    /**
     * Returns the seeds from 0 to {@code fullCount - 1}, or every seventh of them. There are only seven such samples,
     * so a test that also counts outcomes can be checked with each sample.
     */
    public static int[] seeds(int fullCount) {
        return IntStream.iterate(first(1), seed -> seed < fullCount, seed -> seed + STRIDE)
                .toArray();
    }

    /**
     * Returns the seeds from 0 to {@code fullCount - 1}, or {@code sampledCount} of them. There are many such samples,
     * so the test must judge each seed alone.
     */
    public static int[] seeds(int fullCount, int sampledCount) {
        return IS_SAMPLED ? window(fullCount, sampledCount, OFFSET) : window(fullCount, fullCount, 0);
    }

    /** Returns the consecutive seeds that follow those of the previous offset. The last seed is followed by 0. */
    static int[] window(int fullCount, int size, int offset) {
        long start = (long) offset * size;
        return IntStream.range(0, size)
                .map(position -> Math.floorMod(start + position, fullCount))
                .toArray();
    }
}
