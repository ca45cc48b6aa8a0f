package dev.pando.cli.options;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** The syntax that sizes, durations and counts share. */
final class Quantities {
    /**
     * An unsigned decimal number. Digits may be grouped in threes by underscores, spaces or commas. A decimal comma
     * does not match.
     */
    static final String NUMBER = "(?:[1-9]\\d{0,2}(?:[_, ]\\d{3}){1,6}|\\d{1,19})(?:\\.\\d{1,12})?|\\.\\d{1,12}";

    private static final Pattern SPACES = Pattern.compile("[\\h\\v]+");
    private static final Pattern SEPARATORS = Pattern.compile("[_, ]");

    /** Matches {@code 1,500 s}: 1.5 where the comma is the decimal mark, and 1500 elsewhere. */
    private static final Pattern AMBIGUOUS = Pattern.compile("(?<![\\d,])\\d{1,3},\\d{3} ?[a-z]");

    private Quantities() {}

    /**
     * Returns the text in lower case, without outer spaces, and with single plain spaces inside.
     *
     * @throws TypeConversionException if a comma before a unit could be a decimal mark
     */
    static String normalized(String text) {
        String normalized = SPACES.matcher(text).replaceAll(" ").strip().toLowerCase(Locale.ROOT);
        if (AMBIGUOUS.matcher(normalized).find()) {
            throw invalid(text, "ambiguous; remove the comma, or write a decimal point as in 1.5");
        }
        return normalized;
    }

    /** Returns the value of a text that matches {@link #NUMBER}. */
    static BigDecimal number(String digits) {
        return new BigDecimal(SEPARATORS.matcher(digits).replaceAll(""));
    }

    static boolean isWhole(BigDecimal number) {
        return number.stripTrailingZeros().scale() <= 0;
    }

    static boolean exceeds(BigDecimal number, long max) {
        return number.compareTo(BigDecimal.valueOf(max)) > 0;
    }

    static TypeConversionException invalid(String text, String what) {
        return new TypeConversionException("'" + text + "' is " + what);
    }
}
