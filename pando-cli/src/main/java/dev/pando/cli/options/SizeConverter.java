package dev.pando.cli.options;

import dev.pando.Usage;
import java.math.BigDecimal;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/**
 * Parses a size below 2 GiB, in bytes: {@code 65536}, {@code 64KiB}, {@code 64MB}, {@code 1.5g}. All units are powers
 * of 1,024, so that {@code 1MB} is the same limit here as in the Spring Boot starter. Fractions of a byte are dropped.
 */
public final class SizeConverter implements ITypeConverter<Integer> {
    /** Describes the syntax in a command's help. */
    public static final String HELP = "Sizes are bytes, or have a unit from KiB to TiB: 64MiB, 64MB, 1.5g. All units"
            + " are powers of 1,024: 1k, 1KB and 1KiB are all 1,024 bytes.";

    private static final String PREFIXES = "kmgt";
    private static final Pattern PATTERN =
            Pattern.compile("(" + Quantities.NUMBER + ") ?(?:([" + PREFIXES + "])i?b?|(b|bytes?))?");

    private static final int MIB = 1 << 20;

    @Override
    public Integer convert(String text) {
        long bytes = bytes(text, text, 1);
        if (bytes > Integer.MAX_VALUE) {
            throw Quantities.invalid(text, "too large; the size must be below 2GiB");
        }
        return (int) bytes;
    }

    /**
     * @param text what the user typed, for messages
     * @param size the part of the text that is a size
     * @param defaultUnitBytes the unit of a number that has none
     */
    private static long bytes(String text, String size, long defaultUnitBytes) {
        Matcher matcher = PATTERN.matcher(Quantities.normalized(size));
        if (!matcher.matches()) {
            throw Quantities.invalid(text, "not a size such as 65536, 64KiB, 64MB or 1.5GiB");
        }
        String prefix = matcher.group(2);
        long unit = prefix != null
                ? 1L << (10 * (PREFIXES.indexOf(prefix) + 1))
                : matcher.group(3) != null ? 1 : defaultUnitBytes;
        if (prefix == null && matcher.group(1).contains(".")) {
            throw Quantities.invalid(text, "not a size: a fraction needs a unit, as in 1.5GiB");
        }
        BigDecimal bytes = Quantities.number(matcher.group(1)).multiply(BigDecimal.valueOf(unit));
        if (Quantities.exceeds(bytes, 1L << 50)) {
            throw Quantities.invalid(text, "too large; the size must be at most 1024TiB");
        }
        return bytes.longValue();
    }

    /** Parses a size that may be 2 GiB or more. */
    public static final class Large implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return bytes(text, text, 1);
        }
    }

    /** Parses a positive size, or {@code unlimited}. Rejects 0, which some tools read as no limit. */
    public static final class Limit implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (Set.of("unlimited", "none", "off").contains(Quantities.normalized(text))) {
                return Usage.UNLIMITED;
            }
            long bytes = bytes(text, text, 1);
            if (bytes == 0) {
                throw Quantities.invalid(text, "too small; give at least 1 byte, or `unlimited`");
            }
            return bytes;
        }
    }

    /** Parses bytes per second: a size, optionally followed by {@code /s}. */
    public static final class Rate implements ITypeConverter<Long> {
        private static final Pattern PER_SECOND = Pattern.compile("(?i)/s(ec)?\\s*$");
        private static final Pattern BITS = Pattern.compile("[KMGT]i?b/|(?i:bit|bps)");

        @Override
        public Long convert(String text) {
            if (BITS.matcher(text).find()) {
                throw Quantities.invalid(text, "in bits; give bytes per second, such as 10MiB or 10MB/s");
            }
            return bytes(text, PER_SECOND.matcher(text).replaceFirst(""), 1);
        }
    }

    /** Parses a size in whole MiB. A number without a unit counts MiB. */
    public static final class Mebibytes implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            long bytes = bytes(text, text, MIB);
            if (bytes % MIB != 0) {
                throw Quantities.invalid(text, "not a whole number of MiB");
            }
            return Math.toIntExact(bytes / MIB);
        }
    }
}
