package dev.pando.cli.logging;

import dev.pando.cli.support.CommonFlags;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The logging options of every command. {@link Logging} applies them after parsing. */
@SuppressWarnings("UnusedVariable") // read through picocli's model, which also tells a flag from a default
public final class LogOptions {
    @Option(
            names = CommonFlags.VERBOSE,
            description = "Log progress and print stack traces. Default: warnings and one-line errors.")
    private boolean verbose;

    @Option(
            names = CommonFlags.LOG_LEVEL,
            paramLabel = "LEVEL",
            converter = LevelConverter.class,
            description = "off, error, warn, info, debug or trace. Default: warn; info for `run`.")
    private @Nullable LogLevel level;

    @Option(
            names = CommonFlags.LOG_FORMAT,
            paramLabel = "FORMAT",
            converter = FormatConverter.class,
            description = "Format of standard error: text (default), or json for one object per line.")
    private @Nullable LogFormat format;

    static final class LevelConverter implements ITypeConverter<LogLevel> {
        @Override
        public LogLevel convert(String text) {
            return text.strip().equalsIgnoreCase("warning") ? LogLevel.WARN : oneOf(LogLevel.values(), text);
        }
    }

    static final class FormatConverter implements ITypeConverter<LogFormat> {
        @Override
        public LogFormat convert(String text) {
            return oneOf(LogFormat.values(), text);
        }
    }

    private static <T> T oneOf(T[] values, String text) {
        for (T value : values) {
            if (value.toString().equalsIgnoreCase(text.strip())) {
                return value;
            }
        }
        throw new TypeConversionException("'%s' is not one of %s"
                .formatted(text, Arrays.stream(values).map(String::valueOf).collect(Collectors.joining(", "))));
    }
}
