package dev.pando.internal.argument;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a size such as {@code 65536}, {@code 64KiB}, {@code 64MB} or {@code 1.5g}. All units are powers of 1,024, so
 * that {@code 1MB} is the same limit as in the Spring Boot starter. Fractions of a byte are dropped. Each method throws
 * an {@link IllegalArgumentException} that quotes an invalid text.
 */
public final class SizeSyntax {
    private static final String PREFIXES = "kmgt";
    private static final Pattern PATTERN = Pattern.compile(
            "(?<number>" + Quantities.NUMBER + ") ?(?:(?<prefix>[" + PREFIXES + "])i?b?|(?<bytes>b|bytes?))?");
    private static final long MAX_BYTES = 1L << 50;

    private SizeSyntax() {}

    /** Returns the bytes of a size below 2 GiB. */
    public static int parseInt(String text) {
        long bytes = parseLong(text);
        if (bytes > Integer.MAX_VALUE) {
            throw Quantities.invalid(text, "too large; the size must be below 2GiB");
        }
        return (int) bytes;
    }

    public static long parseLong(String text) {
        return parse(text, text, 1);
    }

    /**
     * @param text what the user typed, for messages
     * @param size the part of the text that is a size
     * @param defaultUnitBytes the unit of a number that has none
     */
    public static long parse(String text, String size, long defaultUnitBytes) {
        Matcher parts = PATTERN.matcher(Quantities.normalized(size));
        if (!parts.matches()) {
            throw Quantities.invalid(text, "not a size such as 65536, 64KiB, 64MB or 1.5GiB");
        }
        String number = parts.group("number");
        if (parts.group("prefix") == null && number.contains(".")) {
            throw Quantities.invalid(text, "not a size: a fraction needs a unit, as in 1.5GiB");
        }
        BigDecimal bytes = Quantities.number(number).multiply(BigDecimal.valueOf(unitBytes(parts, defaultUnitBytes)));
        if (Quantities.exceeds(bytes, MAX_BYTES)) {
            throw Quantities.invalid(text, "too large; the size must be at most 1024TiB");
        }
        return bytes.longValue();
    }

    private static long unitBytes(Matcher parts, long defaultUnitBytes) {
        String prefix = parts.group("prefix");
        if (prefix != null) {
            return Math.powExact(1_024L, PREFIXES.indexOf(prefix) + 1);
        }
        return parts.group("bytes") != null ? 1 : defaultUnitBytes;
    }
}
