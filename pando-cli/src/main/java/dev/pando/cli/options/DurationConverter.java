package dev.pando.cli.options;

import dev.pando.internal.argument.DurationSyntax;
import dev.pando.internal.argument.Quantities;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Pattern;

/** Converts an argument in the {@link DurationSyntax}. */
public final class DurationConverter extends QuantityConverter<Duration> {
    /** Describes the syntax in a command's help. */
    public static final String HELP = "Durations have the unit ms, s, m, h or d: 500ms, 1.5s, 1h30m.";

    private static final Pattern NUMBER = Pattern.compile(Quantities.NUMBER);
    private static final int NANO_DIGITS = 9;

    @Override
    Duration parse(String text) {
        return DurationSyntax.parse(text);
    }

    /** Parses the value of an option whose name gives the unit: a number of those units, or a duration. */
    private static BigDecimal inUnits(String text, int unitSeconds) {
        String normalized = Quantities.normalized(text);
        if (NUMBER.matcher(normalized).matches() && !normalized.contains(",")) { // the comma may be a decimal mark
            return Quantities.number(normalized);
        }
        BigDecimal units = DurationSyntax.seconds(text)
                .orElseThrow(
                        () -> Quantities.invalid(text, "not a number such as 30 or 2.5, or a duration such as 90s"))
                .divide(BigDecimal.valueOf(unitSeconds), NANO_DIGITS, RoundingMode.UP)
                .stripTrailingZeros();
        return units.setScale(Math.max(0, units.scale()), RoundingMode.UNNECESSARY);
    }

    /** Parses a number of seconds, or a duration. */
    public static final class Seconds extends QuantityConverter<BigDecimal> {
        @Override
        BigDecimal parse(String text) {
            return inUnits(text, 1);
        }
    }

    /** Parses a number of minutes, or a duration. */
    public static final class Minutes extends QuantityConverter<BigDecimal> {
        @Override
        BigDecimal parse(String text) {
            return inUnits(text, 60);
        }
    }

    /** Parses a whole number of seconds, or a duration of whole seconds. The command checks the range. */
    public static final class WholeSeconds extends QuantityConverter<Integer> {
        @Override
        Integer parse(String text) {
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
