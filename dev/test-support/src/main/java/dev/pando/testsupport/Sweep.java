package dev.pando.testsupport;

import java.util.stream.IntStream;

/**
 * Samples a long loop over seeds or file offsets. If the system property {@code pando.quick} is true, a loop tries a
 * part of its cases. Otherwise it tries all of them.
 */
public final class Sweep {
    /** A prime, so that a sample still reaches every bit position and alignment. */
    private static final int SAMPLED_STRIDE = 7;

    private static final boolean IS_SAMPLED = Boolean.getBoolean("pando.quick");
    private static final int STRIDE = IS_SAMPLED ? SAMPLED_STRIDE : 1;

    private Sweep() {}

    /** Returns whether this build tries only a part of the cases. */
    public static boolean isSampled() {
        return IS_SAMPLED;
    }

    /** Returns the distance between the cases to try, given the full sweep's step. */
    public static int step(int fullStep) {
        return fullStep * STRIDE;
    }

    /** Returns how many cases to expect at least, given the number in the full sweep. */
    public static int count(int fullCount) {
        return fullCount / STRIDE;
    }

    /** Returns the seeds from 0 to {@code fullCount - 1}, or every seventh of them. */
    public static int[] seeds(int fullCount) {
        return IntStream.iterate(0, seed -> seed < fullCount, seed -> seed + STRIDE)
                .toArray();
    }

    /** Returns the seeds from 0 to {@code fullCount - 1}, or the first {@code sampledCount} of them. */
    public static int[] seeds(int fullCount, int sampledCount) {
        return IntStream.range(0, IS_SAMPLED ? sampledCount : fullCount).toArray();
    }
}
