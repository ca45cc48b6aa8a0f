package dev.pando.cli.options;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/** Parses a duration such as {@code 500ms}, {@code 1.5s}, {@code 2 min}, {@code 1h30m} or {@code PT1.5S}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    /** Describes the syntax in a command's help. */
    public static final String HELP = "Durations have the unit ms, s, m, h or d: 500ms, 1.5s, 1h30m.";

    private static final Pattern NUMBER = Pattern.compile(Quantities.NUMBER);
    private static final Pattern PART = Pattern.compile(" ?(" + Quantities.NUMBER + ") ?([a-z]+)");

    /** The ISO 8601 prefix, which {@link Duration#toString} writes. */
    private static final String ISO_PREFIX = "pt";

    private static final long MAX_SECONDS = 1_000_000_000_000L * 3_600;
    private static final int NANO_DIGITS = 9;

    @Override
    public Duration convert(String text) {
        BigDecimal seconds = seconds(text)
                .orElseThrow(
                        () -> Quantities.invalid(text, "not a duration with a unit, such as 500ms, 1.5s, 5m or 1h30m"));
        return Duration.ofSeconds(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE).movePointRight(NANO_DIGITS).longValue());
    }

    /** Returns the duration in seconds, or empty if the text is not one. Its units must go from large to small. */
    private static Optional<BigDecimal> seconds(String text) {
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

    /** Parses the value of an option whose name gives the unit: a number of those units, or a duration. */
    private static BigDecimal inUnits(String text, int unitSeconds) {
        String normalized = Quantities.normalized(text);
        if (NUMBER.matcher(normalized).matches() && !normalized.contains(",")) { // the comma may be a decimal mark
            return Quantities.number(normalized);
        }
        BigDecimal units = seconds(text)
                .orElseThrow(
                        () -> Quantities.invalid(text, "not a number such as 30 or 2.5, or a duration such as 90s"))
                .divide(BigDecimal.valueOf(unitSeconds), NANO_DIGITS, RoundingMode.UP)
                .stripTrailingZeros();
        return units.setScale(Math.max(0, units.scale()), RoundingMode.UNNECESSARY);
    }

    /** Parses a number of seconds, or a duration. */
    public static final class Seconds implements ITypeConverter<BigDecimal> {
        @Override
        public BigDecimal convert(String text) {
            return inUnits(text, 1);
        }
    }

    /** Parses a number of minutes, or a duration. */
    public static final class Minutes implements ITypeConverter<BigDecimal> {
        @Override
        public BigDecimal convert(String text) {
            return inUnits(text, 60);
        }
    }

    /** Parses a whole number of seconds, or a duration of whole seconds. The command checks the range. */
    public static final class WholeSeconds implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            if (text.matches("[+-]\\d+")) {
                return Counts.toInt(text);
            }
            BigDecimal seconds = inUnits(text, 1);
            if (!Quantities.isWhole(seconds) || Quantities.exceeds(seconds, Integer.MAX_VALUE)) {
                throw Quantities.invalid(text, "not a whole number of seconds up to " + Integer.MAX_VALUE);
            }
            return seconds.intValue();
        }
    }
}
