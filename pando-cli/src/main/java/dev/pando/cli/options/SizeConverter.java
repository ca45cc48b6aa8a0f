package dev.pando.cli.options;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a size in bytes: {@code 65536}, {@code 64KiB} (or {@code 64k}), {@code 4MiB} (or {@code 4m}). */
public final class SizeConverter implements ITypeConverter<Integer> {
    private static final Pattern PATTERN = Pattern.compile("(\\d{1,10})(|k|kib|m|mib)");

    @Override
    public Integer convert(String text) {
        Matcher matcher = PATTERN.matcher(text.toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            throw new TypeConversionException("'" + text + "' is not a size such as 65536, 64KiB or 4MiB");
        }
        int shift = matcher.group(2).isEmpty() ? 0 : matcher.group(2).startsWith("k") ? 10 : 20;
        long bytes = Long.parseLong(matcher.group(1)) << shift;
        if (bytes > Integer.MAX_VALUE) {
            throw new TypeConversionException("'" + text + "' is too large; the size must be below 2GiB");
        }
        return (int) bytes;
    }
}
