package dev.pando.storage;

/** Scales a loop over seeds or offsets. The quick build tries one case in seven, and every other run tries all. */
public final class Sweep {
    /** A prime, so that a sample still reaches every bit position and alignment. */
    private static final int STRIDE = Boolean.getBoolean("pando.quick") ? 7 : 1;

    private Sweep() {}

    /** Returns the distance between the cases to try, given that of the full sweep. */
    public static int step(int full) {
        return full * STRIDE;
    }

    /** Returns how many cases to try or expect, given the number in the full sweep. */
    public static int count(int full) {
        return full / STRIDE;
    }
}
