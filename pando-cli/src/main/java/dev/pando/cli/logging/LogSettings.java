package dev.pando.cli.logging;

import dev.pando.cli.support.CommonFlags;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The log level and format in effect. */
record LogSettings(LogLevel level, LogFormat format) {
    /** Sets the default level. The name is slf4j-simple's, for those who set it in {@code PANDO_JVM}. */
    private static final String LEVEL_PROPERTY = "org.slf4j.simpleLogger.defaultLogLevel";

    /** Returns the settings of the named command when no option is set. */
    static LogSettings defaults(String command) {
        LogLevel level = switch (command) {
            case "run" -> LogLevel.INFO;
            case "sim" -> LogLevel.OFF; // simulated members would print thousands of lines
            default -> LogLevel.WARN;
        };
        return new LogSettings(
                Stream.of(LogLevel.values())
                        .filter(each -> each.name().equalsIgnoreCase(System.getProperty(LEVEL_PROPERTY)))
                        .findFirst()
                        .orElse(level),
                LogFormat.TEXT);
    }

    /** Returns the settings of a parsed command: its flags, over configured values, over its defaults. */
    static LogSettings of(ParseResult parsed) {
        CommandSpec command = command(parsed);
        return defaults(command.name())
                .with(
                        Optional.ofNullable(
                                command.findOption(CommonFlags.LOG_LEVEL).getValue()),
                        CommonFlags.isVerbose(command),
                        Optional.ofNullable(
                                command.findOption(CommonFlags.LOG_FORMAT).getValue()))
                .withFlags(parsed);
    }

    /** Returns the command that runs, which is the last one named. */
    static CommandSpec command(ParseResult parsed) {
        List<CommandLine> commands = parsed.asCommandLineList();
        return commands.get(commands.size() - 1).getCommandSpec();
    }

    /** Returns these settings, overridden by the flags before and after the command's name. */
    LogSettings withFlags(ParseResult parsed) {
        LogSettings settings = with(
                Optional.ofNullable(parsed.matchedOptionValue(CommonFlags.LOG_LEVEL, null)),
                parsed.matchedOptionValue(CommonFlags.VERBOSE, false),
                Optional.ofNullable(parsed.matchedOptionValue(CommonFlags.LOG_FORMAT, null)));
        return parsed.hasSubcommand() ? settings.withFlags(parsed.subcommand()) : settings;
    }

    private LogSettings with(Optional<LogLevel> newLevel, boolean isVerbose, Optional<LogFormat> newFormat) {
        return new LogSettings(
                newLevel.orElse(isVerbose ? level.atLeast(LogLevel.INFO) : level), newFormat.orElse(format));
    }
}
