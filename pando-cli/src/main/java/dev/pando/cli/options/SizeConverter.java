package dev.pando.cli.options;

import dev.pando.Usage;
import dev.pando.internal.argument.Quantities;
import dev.pando.internal.argument.SizeSyntax;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts an argument in the {@link SizeSyntax}, of less than 2 GiB. */
public final class SizeConverter extends QuantityConverter<Integer> {
    /** Describes the syntax in a command's help. */
    public static final String HELP = "Sizes are bytes, or have a unit from KiB to TiB: 64MiB, 64MB, 1.5g. All units"
            + " are powers of 1,024: 1k, 1KB and 1KiB are all 1,024 bytes.";

    private static final int MIB = 1 << 20;

    @Override
    Integer parse(String text) {
        return SizeSyntax.parseInt(text);
    }

    /** Parses a size that may be 2 GiB or more. */
    public static final class Large extends QuantityConverter<Long> {
        @Override
        Long parse(String text) {
            return SizeSyntax.parseLong(text);
        }
    }

    /** Parses a positive size, or {@code unlimited}. Rejects 0, which some tools read as no limit. */
    public static final class Limit extends QuantityConverter<Long> {
        @Override
        Long parse(String text) {
            if (Set.of("unlimited", "none", "off").contains(Quantities.normalized(text))) {
                return Usage.UNLIMITED;
            }
            long bytes = SizeSyntax.parseLong(text);
            if (bytes == 0) {
                throw Quantities.invalid(text, "too small; give at least 1 byte, or `unlimited`");
            }
            return bytes;
        }
    }

    /** Parses bytes per second: a size, optionally followed by {@code /s}. */
    public static final class Rate extends QuantityConverter<Long> {
        private static final Pattern PER_SECOND = Pattern.compile("(?i)/s(ec)?\\s*$");
        private static final Pattern BITS = Pattern.compile("[KMGT]i?b/|(?i:bit|bps)");

        @Override
        Long parse(String text) {
            if (BITS.matcher(text).find()) {
                throw Quantities.invalid(text, "in bits; give bytes per second, such as 10MiB or 10MB/s");
            }
            return SizeSyntax.parse(text, PER_SECOND.matcher(text).replaceFirst(""), 1);
        }
    }

    /** Parses a size in whole MiB. A number without a unit counts MiB. */
    public static final class Mebibytes extends QuantityConverter<Integer> {
        @Override
        Integer parse(String text) {
            long bytes = SizeSyntax.parse(text, text, MIB);
            if (bytes % MIB != 0) {
                throw Quantities.invalid(text, "not a whole number of MiB");
            }
            return Math.toIntExact(bytes / MIB);
        }
    }
}
