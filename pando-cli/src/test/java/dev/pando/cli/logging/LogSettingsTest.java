package dev.pando.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

final class LogSettingsTest {
    private static final String PROPERTY = "org.slf4j.simpleLogger.defaultLogLevel";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        start                             |                   |       | WARN  | TEXT
        run                               |                   |       | INFO  | TEXT
        sim                               |                   |       | OFF   | TEXT
        sim --verbose                     |                   |       | INFO  | TEXT
        --verbose start                   |                   |       | INFO  | TEXT
        run --log-level WARNING           |                   |       | WARN  | TEXT
        start --verbose --log-level error |                   |       | ERROR | TEXT
        --log-format Json start           |                   |       | WARN  | JSON
        start                             | --log-format=json |       | WARN  | JSON
        start                             | --verbose=true    |       | INFO  | TEXT
        start --verbose                   | --log-level=error |       | INFO  | TEXT
        start --verbose                   | --log-level=debug |       | DEBUG | TEXT
        --log-level off start             | --log-level=debug |       | OFF   | TEXT
        start                             |                   | debug | DEBUG | TEXT
        start                             | --log-level=error | debug | ERROR | TEXT
        """)
    void aFlagBeatsTheConfigurationWhichBeatsTheDefault(
            String arguments,
            @Nullable String configured,
            @Nullable String property,
            LogLevel level,
            LogFormat format) {
        CommandLine commands = command()
                .addSubcommand("start", command())
                .addSubcommand("run", command())
                .addSubcommand("sim", command())
                .setDefaultValueProvider(
                        option -> configured != null && configured.startsWith(((OptionSpec) option).longestName())
                                ? configured.substring(configured.indexOf('=') + 1)
                                : null);
        String before = setProperty(property);
        try {
            assertThat(LogSettings.of(commands.parseArgs(arguments.split(" "))))
                    .isEqualTo(new LogSettings(level, format));
        } finally {
            setProperty(before);
        }
    }

    private static @Nullable String setProperty(@Nullable String value) {
        return value == null ? System.clearProperty(PROPERTY) : System.setProperty(PROPERTY, value);
    }

    private static CommandLine command() {
        return new CommandLine(CommandSpec.create()).addMixin("logging", new LogOptions());
    }
}
