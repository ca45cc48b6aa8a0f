package dev.pando.cli.options;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a decimal number without sign or exponent, such as {@code 30} or {@code 2.5}. */
public final class DecimalConverter implements ITypeConverter<BigDecimal> {
    private static final Pattern PATTERN = Pattern.compile("\\d{1,9}(\\.\\d{1,9})?");

    @Override
    public BigDecimal convert(String text) {
        if (!PATTERN.matcher(text).matches()) {
            throw new TypeConversionException("'" + text + "' is not a number such as 30 or 2.5");
        }
        return new BigDecimal(text);
    }
}
