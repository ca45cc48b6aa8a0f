package dev.pando.cli.options;

import dev.pando.Consistency;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a consistency level: {@code linearizable}, {@code lease} or {@code local}. */
public final class ConsistencyConverter implements ITypeConverter<Consistency> {
    @Override
    public Consistency convert(String text) {
        for (Consistency level : Consistency.values()) {
            if (level.name().toLowerCase(Locale.ROOT).equals(text)) {
                return level;
            }
        }
        throw new TypeConversionException("'" + text + "' is not one of linearizable, lease or local");
    }
}
