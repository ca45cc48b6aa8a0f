package dev.pando.recipes;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Helpers for durations and deadlines, in milliseconds of replicated time ({@link dev.pando.CommandContext#timeMs}).
 */
final class Deadlines {
    /** A deadline that is never reached. */
    static final long NEVER = Long.MAX_VALUE;

    private Deadlines() {}

    /** Validates a duration supplied by a caller. */
    static long duration(long ms) {
        if (ms < 1) {
            throw new IllegalArgumentException("A lease or time to live must be at least 1 ms, but was " + ms + " ms.");
        }
        return ms;
    }

    /** Validates a duration supplied by a caller, and returns its milliseconds, at most {@link #NEVER}. */
    static long duration(Duration duration) {
        return duration(TimeUnit.MILLISECONDS.convert(Arguments.required(duration, "duration")));
    }

    static long after(long timeMs, long durationMs) {
        return durationMs > NEVER - timeMs ? NEVER : timeMs + durationMs;
    }
}
