package dev.pando.recipes.call;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.recipes.time.Deadlines;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Validates and converts the durations that callers pass. */
public final class Durations {
    /** Longer durations are timed as this one (73 years), so that sums of times cannot overflow. */
    private static final long MAX_NANOS = Long.MAX_VALUE / 4;

    private Durations() {}

    /**
     * Returns whole milliseconds, rounded up, or {@link Deadlines#NEVER} if there are too many.
     *
     * @throws IllegalArgumentException if the duration is shorter than the minimum
     */
    public static long toMs(Duration duration, String name, long minimumMs) {
        if (required(duration, name).compareTo(Duration.ofMillis(minimumMs)) < 0) {
            throw new IllegalArgumentException(
                    "The argument '" + name + "' must be at least " + minimumMs + " ms, but was " + duration + ".");
        }
        long ms = TimeUnit.MILLISECONDS.convert(duration);
        return ms == Deadlines.NEVER || Duration.ofMillis(ms).equals(duration) ? ms : ms + 1;
    }

    public static long leaseMs(Duration lease) {
        return toMs(lease, "lease", 1);
    }

    /** Converts a duration for use with a local clock. */
    public static long toNanos(long ms) {
        return Math.min(TimeUnit.MILLISECONDS.toNanos(ms), MAX_NANOS);
    }
}
