package dev.pando.internal.argument;

import java.time.Duration;
import java.util.Objects;

/** Converts the application's timeouts to numbers with which deadline arithmetic cannot overflow. */
public final class Timeouts {
    /** Stands for no timeout. Twice this duration still fits in a long as nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(100 * 365);

    private Timeouts() {}

    /** Returns the timeout in milliseconds: 0 if it is negative, and at most a century. */
    public static long toMillis(Duration timeout) {
        return clamp(timeout).toMillis();
    }

    /** Returns the timeout in nanoseconds: 0 if it is negative, and at most a century. */
    public static long toNanos(Duration timeout) {
        return clamp(timeout).toNanos();
    }

    private static Duration clamp(Duration timeout) {
        if (Objects.requireNonNull(timeout, "timeout").isNegative()) {
            return Duration.ZERO;
        }
        return timeout.compareTo(LONGEST) > 0 ? LONGEST : timeout;
    }
}
