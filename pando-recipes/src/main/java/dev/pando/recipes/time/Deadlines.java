package dev.pando.recipes.time;

/**
 * Helpers for durations and deadlines, in milliseconds of replicated time ({@link dev.pando.CommandContext#timeMs}).
 */
public final class Deadlines {
    /** A deadline that is never reached. */
    public static final long NEVER = Long.MAX_VALUE;

    private Deadlines() {}

    /** Validates a duration supplied by a caller. */
    public static long duration(long ms) {
        if (ms < 1) {
            throw new IllegalArgumentException("A lease or time to live must be at least 1 ms, but was " + ms + " ms.");
        }
        return ms;
    }

    public static long after(long timeMs, long durationMs) {
        return durationMs > NEVER - timeMs ? NEVER : timeMs + durationMs;
    }
}
