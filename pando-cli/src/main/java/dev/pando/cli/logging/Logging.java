package dev.pando.cli.logging;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommonFlags;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Applies the {@link LogOptions} between parsing a command and running it. */
public final class Logging {
    /** Commands that log nothing, and so need not wait for Logback to start. */
    private static final Set<String> WITHOUT_LOGGING = Set.of("version", "completion", "help");

    /** Commands that are short and rarely log, so that starting Logback would be a notable part of their time. */
    private static final Set<String> SHORT =
            Set.of("get", "put", "delete", "list", "locks", "unlock", "queue", "counter", "status", "members");

    /** The settings of the process's command line, which the commands typed in a shell inherit. */
    private static volatile LogSettings ofProcess = LogSettings.defaults("");

    private Logging() {}

    /** Sends whatever the JVM and libraries print to standard error through the context's escaping and format. */
    public static void captureStandardError(CliContext environment) {
        System.setErr(environment.err());
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, error) -> environment.error("Exception in thread \"" + thread.getName() + "\"", error));
    }

    /** Makes a command tree apply its logging options. Call this after setting its strategy and error handlers. */
    public static void register(CommandLine commands, CliContext environment) {
        boolean isInShell = commands.getCommandName().isBlank();
        IExecutionStrategy execution = commands.getExecutionStrategy();
        commands.setExecutionStrategy(parsed -> {
            LogSettings settings = isInShell ? ofProcess.withFlags(parsed) : LogSettings.of(parsed);
            if (!isInShell) {
                ofProcess = settings;
            }
            apply(settings, parsed, environment);
            return execution.execute(parsed);
        });
        IParameterExceptionHandler usageErrors = commands.getParameterExceptionHandler();
        commands.setParameterExceptionHandler((error, arguments) -> {
            String format = requestedFormat(error.getCommandLine().getCommandSpec(), arguments, environment);
            boolean isJson = format == null
                    ? isInShell && ofProcess.format() == LogFormat.JSON
                    : format.strip().equalsIgnoreCase(LogFormat.JSON.name());
            environment.errorStream().setFormat(isJson ? JsonLines::ofMessage : null);
            return usageErrors.handleParseException(error, arguments);
        });
    }

    private static void apply(LogSettings settings, ParseResult parsed, CliContext environment) {
        environment.errorStream().setFormat(settings.format() == LogFormat.JSON ? JsonLines::ofMessage : null);
        CommandSpec command = LogSettings.command(parsed);
        boolean onlyPrints = WITHOUT_LOGGING.contains(command.name())
                || command.commandLine().isUsageHelpRequested()
                || parsed.isVersionHelpRequested();
        boolean isShortProcess = environment.err().equals(System.err)
                && parsed.hasSubcommand()
                && !parsed.commandSpec().name().isBlank()
                && SHORT.contains(parsed.subcommand().commandSpec().name());
        if (isShortProcess
                && settings.format() == LogFormat.TEXT
                && settings.level() == LogLevel.WARN
                && LogSettings.defaults("").level() == LogLevel.WARN) {
            LazyLogback.install();
        } else if (!onlyPrints) {
            LogbackSetup.apply(settings);
        }
        boolean isServer = command.findOption("--access-file") != null;
        if (isServer && !onlyPrints) {
            LogbackSetup.enableAudit();
        }
    }

    /** Finds the format of a command line that is invalid, where parsing may have stopped before the option. */
    private static @Nullable String requestedFormat(CommandSpec command, String[] arguments, CliContext environment) {
        for (int i = 0; i < arguments.length && !arguments[i].equals("--"); i++) {
            if (arguments[i].equals(CommonFlags.LOG_FORMAT) && i + 1 < arguments.length) {
                return arguments[i + 1];
            }
            if (arguments[i].startsWith(CommonFlags.LOG_FORMAT + "=")) {
                return arguments[i].substring(CommonFlags.LOG_FORMAT.length() + 1);
            }
        }
        IDefaultValueProvider configured = command.defaultValueProvider();
        OptionSpec option = command.findOption(CommonFlags.LOG_FORMAT);
        try {
            return configured == null ? null : configured.defaultValue(option);
        } catch (Exception e) {
            return environment.variables().get("PANDO_LOG_FORMAT"); // the configuration file is invalid
        }
    }
}
