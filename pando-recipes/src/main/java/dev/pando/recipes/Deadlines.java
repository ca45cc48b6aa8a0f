package dev.pando.recipes;

/** Helpers for durations and deadlines, in milliseconds of replicated time. */
final class Deadlines {
    /** A deadline that is never reached. */
    static final long NEVER = Long.MAX_VALUE;

    private Deadlines() {}

    /** Validates a duration supplied by a caller. */
    static long duration(long ms) {
        if (ms < 1) {
            throw new IllegalArgumentException("The duration must be at least 1 ms, but was " + ms + " ms.");
        }
        return ms;
    }

    static long after(long timeMs, long durationMs) {
        return durationMs > NEVER - timeMs ? NEVER : timeMs + durationMs;
    }
}
