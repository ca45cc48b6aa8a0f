package dev.pando.cli.options;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts a size or a duration, and rethrows a mistake as the exception whose message picocli prints as is. */
abstract class QuantityConverter<T> implements ITypeConverter<T> {
    /** @throws IllegalArgumentException with a message for the user */
    abstract T parse(String text);

    @Override
    public T convert(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
