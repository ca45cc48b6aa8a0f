package dev.pando.cli.options;

import dev.pando.internal.argument.Quantities;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses whole numbers: {@code 1000000}, {@code 1,000,000} as the CLI prints them, {@code 1_000_000}, {@code 1000k} or
 * {@code 1M}. Unlike those of sizes, the suffixes are powers of 1,000.
 */
public final class Counts {
    /** Describes the syntax in a command's help. */
    public static final String HELP = "Counts may be written as 1000000, 1,000,000, 1000k or 1M.";

    private static final Pattern PLAIN = Pattern.compile("[+-]?\\p{Nd}+");
    private static final Pattern PATTERN = Pattern.compile("(" + Quantities.NUMBER + ") ?([km]?)");

    private Counts() {}

    /** Applies this syntax to every whole-number option and parameter that has no converter of its own. */
    public static void register(CommandLine commands) {
        commands.registerConverter(int.class, Counts::toInt)
                .registerConverter(Integer.class, Counts::toInt)
                .registerConverter(long.class, Counts::toLong)
                .registerConverter(Long.class, Counts::toLong);
    }

    static int toInt(String text) {
        return (int) parse(text, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    public static long toLong(String text) {
        return parse(text, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private static long parse(String text, long min, long max) {
        try {
            BigDecimal number = number(text);
            if (Quantities.exceeds(number, max) || number.compareTo(BigDecimal.valueOf(min)) < 0) {
                throw Quantities.invalid(text, "out of range; the number must be " + min + " to " + max);
            }
            return number.longValue();
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static BigDecimal number(String text) {
        String normalized = Quantities.normalized(text);
        if (PLAIN.matcher(normalized).matches()) {
            return new BigDecimal(normalized);
        }
        Matcher matcher = PATTERN.matcher(normalized);
        if (matcher.matches()) {
            int digits = " km".indexOf(matcher.group(2)) * 3;
            BigDecimal number = Quantities.number(matcher.group(1)).movePointRight(digits);
            // Without a suffix, 1.000 could be one or one thousand.
            if (digits == 0 ? !normalized.contains(".") : Quantities.isWhole(number)) {
                return number;
            }
        }
        throw Quantities.invalid(text, "not a whole number such as 500, 10,000 or 10k");
    }
}
