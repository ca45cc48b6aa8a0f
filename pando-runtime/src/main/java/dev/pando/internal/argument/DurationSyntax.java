package dev.pando.internal.argument;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a duration such as {@code 500ms}, {@code 1.5s}, {@code 2 min}, {@code 1h30m} or {@code PT1.5S}. */
public final class DurationSyntax {
    private static final Pattern PART = Pattern.compile(" ?(" + Quantities.NUMBER + ") ?([a-z]+)");

    /** The ISO 8601 prefix, which {@link Duration#toString} writes. */
    private static final String ISO_PREFIX = "pt";

    private static final long MAX_SECONDS = 1_000_000_000_000L * 3_600;
    private static final int NANO_DIGITS = 9;

    private DurationSyntax() {}

    /** @throws IllegalArgumentException if the text is not a duration; the message quotes it */
    public static Duration parse(String text) {
        BigDecimal seconds = seconds(text)
                .orElseThrow(
                        () -> Quantities.invalid(text, "not a duration with a unit, such as 500ms, 1.5s, 5m or 1h30m"));
        return Duration.ofSeconds(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE).movePointRight(NANO_DIGITS).longValue());
    }

    /** Returns the duration in seconds, or empty if the text is not one. Its units must go from large to small. */
    public static Optional<BigDecimal> seconds(String text) {
        String parts = Quantities.normalized(text);
        if (parts.equals("0")) {
            return Optional.of(BigDecimal.ZERO);
        }
        int position = parts.startsWith(ISO_PREFIX) ? ISO_PREFIX.length() : 0;
        Matcher part = PART.matcher(parts);
        BigDecimal seconds = BigDecimal.ZERO;
        long previousUnitMs = Long.MAX_VALUE;
        do {
            long unitMs = part.region(position, parts.length()).lookingAt() ? unitMs(part.group(2)) : 0;
            if (unitMs == 0 || unitMs >= previousUnitMs) {
                return Optional.empty();
            }
            seconds = seconds.add(Quantities.number(part.group(1)).multiply(BigDecimal.valueOf(unitMs, 3)));
            previousUnitMs = unitMs;
            position = part.end();
        } while (position < parts.length());
        return Quantities.exceeds(seconds, MAX_SECONDS) ? Optional.empty() : Optional.of(seconds);
    }

    /** Returns 0 for an unknown unit. */
    private static long unitMs(String unit) {
        return switch (unit) {
            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            default -> 0;
        };
    }
}
