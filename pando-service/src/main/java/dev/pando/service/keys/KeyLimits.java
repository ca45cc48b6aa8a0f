package dev.pando.service.keys;

import java.time.Duration;

/**
 * How long request keys are kept, and how many. The limit counts keys and not bytes, because two releases may encode
 * one result in different sizes, and must still accept the same commands.
 */
public record KeyLimits(int seconds, int maxKeys) {
    public static final KeyLimits DEFAULT = new KeyLimits(3_600, 1_000_000);

    private static final Duration LONGEST = Duration.ofDays(3_653);

    public KeyLimits {
        if (seconds < 1 || maxKeys < 1) {
            throw new IllegalArgumentException("A service must keep at least one key for a second, but the limits are "
                    + maxKeys + " keys and " + seconds + " s.");
        }
    }

    public static KeyLimits of(Duration time, int maxKeys) {
        if (time.toSeconds() < 1 || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "Keys can be kept from a second to ten years, but not for " + time + ".");
        }
        long roundedUp = time.plusSeconds(1).minusNanos(1).toSeconds();
        return new KeyLimits((int) roundedUp, maxKeys);
    }

    /** Returns when a key that is used now expires. It is rounded up to a second, so that keys share a deadline. */
    public long expiryAfter(long nowMs) {
        return (nowMs / 1_000 + 1 + seconds) * 1_000;
    }
}
