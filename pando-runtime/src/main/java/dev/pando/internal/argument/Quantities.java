package dev.pando.internal.argument;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Pattern;

/** The syntax that sizes, durations and counts share, in the CLI and in the URL of the JDBC driver. */
public final class Quantities {
    /**
     * An unsigned decimal number. Digits may be grouped in threes by underscores, spaces or commas. A decimal comma
     * does not match.
     */
    public static final String NUMBER = "(?:[1-9]\\d{0,2}(?:[_, ]\\d{3}){1,6}|\\d{1,19})(?:\\.\\d{1,12})?|\\.\\d{1,12}";

    private static final Pattern SPACES = Pattern.compile("[\\h\\v]+");
    private static final Pattern SEPARATORS = Pattern.compile("[_, ]");

    /** Matches {@code 1,500 s}: 1.5 where the comma is the decimal mark, and 1500 elsewhere. */
    private static final Pattern AMBIGUOUS = Pattern.compile("(?<![\\d,])\\d{1,3},\\d{3} ?[a-z]");

    private Quantities() {}

    /**
     * Returns the text in lower case, without outer spaces, and with single plain spaces inside.
     *
     * @throws IllegalArgumentException if a comma before a unit could be a decimal mark
     */
    public static String normalized(String text) {
        String normalized = SPACES.matcher(text).replaceAll(" ").strip().toLowerCase(Locale.ROOT);
        if (AMBIGUOUS.matcher(normalized).find()) {
            throw invalid(text, "ambiguous; remove the comma, or write a decimal point as in 1.5");
        }
        return normalized;
    }

    /** Returns the value of a text that matches {@link #NUMBER}. */
    public static BigDecimal number(String digits) {
        return new BigDecimal(SEPARATORS.matcher(digits).replaceAll(""));
    }

    public static boolean isWhole(BigDecimal number) {
        return number.stripTrailingZeros().scale() <= 0;
    }

    public static boolean exceeds(BigDecimal number, long max) {
        return number.compareTo(BigDecimal.valueOf(max)) > 0;
    }

    public static IllegalArgumentException invalid(String text, String what) {
        return new IllegalArgumentException("'" + text + "' is " + what);
    }
}
