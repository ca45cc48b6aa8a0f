package dev.pando.cli;

import dev.pando.JoinException;
import dev.pando.cli.logging.Logging;
import dev.pando.cli.options.Counts;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.PathConverter;
import dev.pando.cli.options.SizeConverter;
import dev.pando.cli.settings.Settings;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommonFlags;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Preloader;
import dev.pando.cli.support.ThisProcess;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of the {@code pando} command-line tool. */
@Command(name = "pando", versionProvider = Main.Version.class)
public final class Main extends CheckedOptions implements Runnable {
    private static final int HELP_COLUMNS = 100;
    private static final Set<Class<?>> COUNT_TYPES = Set.of(int.class, Integer.class, long.class, Long.class);

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version and exit.")
    @SuppressWarnings("UnusedVariable") // handled by picocli
    private boolean version;

    private Main() {}

    public static void main(String[] args) {
        var unused = Preloader.NETWORK.start();
        ThisProcess.claim();
        shortenDnsCache();
        // No command uses these features of picocli, which are slow to load.
        System.setProperty("picocli.converters.excludes", "java.(sql|time).*");
        System.setProperty("picocli.disable.closures", "true");
        // Jetty would start JMX only to compute this padding.
        System.setProperty("org.eclipse.jetty.util.referencesPerCacheLine", "16");
        // picocli numbers the completion script's variables with the locale's digits, and a shell accepts only ASCII.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        CliContext environment = CliContext.ofThisProcess();
        Logging.captureStandardError(environment);
        System.exit(execute(environment, args));
    }

    /** Lets members and clients follow even a very short host name at once, unless the user has set the cache's TTL. */
    private static void shortenDnsCache() {
        if (System.getProperty("sun.net.inetaddr.ttl") == null
                && Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
        }
    }

    /** Runs a command and returns its exit code. */
    static int execute(CliContext environment, String... args) {
        return executeWith(() -> Commands.neededBy(args, environment), environment, args);
    }

    /** Runs one of the given subcommands, and returns its exit code. */
    static int executeWith(Supplier<List<CommandLine>> commands, CliContext environment, String... args) {
        Settings settings = new Settings(environment);
        return ListArguments.execute(() -> commandLine(environment, settings, commands.get()), args);
    }

    /** Builds the full command tree. The CLI reference and the completion script are generated from it. */
    public static CommandLine commandLine(CliContext environment) {
        return commandLine(environment, new Settings(environment), Commands.all(environment));
    }

    private static CommandLine commandLine(CliContext environment, Settings settings, List<CommandLine> commands) {
        CommandLine root = root(environment, commands);
        settings.install(root);
        Overview.install(root);
        return root;
    }

    private static CommandLine root(CliContext environment, List<CommandLine> commands) {
        CommandLine root = new CommandLine(new Main());
        // A reference to a method of picocli can exclude its class from the start-up cache.
        commands.forEach(command -> root.addSubcommand(command));
        return prepared(root, environment);
    }

    /** Applies the standard output streams, error handlers and help format to a command tree. */
    static CommandLine prepared(CommandLine commands, CliContext environment) {
        commands.registerConverter(Path.class, new PathConverter())
                .setOut(writer(environment.unescapedOut()))
                .setErr(writer(environment.err()))
                .setExpandAtFiles(false) // ArgumentFiles does that
                .setToggleBooleanFlags(true) // or a flag means the opposite of a configured value, even of true
                .setUsageHelpWidth(HELP_COLUMNS)
                .setExecutionStrategy(new OutputCheck(commands.getExecutionStrategy(), environment))
                .setParameterExceptionHandler((error, args) -> reportUsageError(error, environment))
                .setExecutionExceptionHandler((error, command, parsed) -> reportFailure(error, command, environment));
        Counts.register(commands);
        addCommonOptions(commands);
        Logging.register(commands, environment);
        return commands;
    }

    /** Runs when no command is given, and reports a usage error. */
    @Override
    public void run() {
        throw usageError("Missing command");
    }

    private static void addCommonOptions(CommandLine command) {
        command.addMixin("common", new CommonOptions());
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.exitCodeListHeading("%nExit codes:%n");
        if (usage.exitCodeList().isEmpty()) { // otherwise the command lists its own
            usage.exitCodeList(ExitCode.listed());
        }
        describeUnits(command.getCommandSpec());
        command.getSubcommands().values().stream().distinct().forEach(Main::addCommonOptions); // aliases appear twice
    }

    /** Ends a command's help with the syntax of the kinds of quantities that its options take. */
    private static void describeUnits(CommandSpec command) {
        List<String> syntaxes = command.args().stream()
                .flatMap(argument -> Stream.ofNullable(syntaxOf(argument)))
                .distinct()
                .sorted()
                .toList();
        if (!syntaxes.isEmpty()) {
            command.usageMessage().footerHeading("%n").footer(syntaxes.toArray(String[]::new));
        }
    }

    private static @Nullable String syntaxOf(ArgSpec argument) {
        if (argument.converters().length == 0) {
            return COUNT_TYPES.contains(argument.type()) ? Counts.HELP : null;
        }
        Class<?> family = argument.converters()[0].getClass().getNestHost();
        if (family == SizeConverter.class) {
            return SizeConverter.HELP;
        }
        return family == DurationConverter.class ? DurationConverter.HELP : null;
    }

    private static int reportUsageError(ParameterException error, CliContext environment) {
        String command = name(error.getCommandLine());
        String message = String.valueOf(error.getMessage()).strip().replaceAll("\\s*\\R\\s*", " ");
        String sentence = Settings.withOrigins(
                message.replaceFirst("\\.$", ""),
                error.getCommandLine(),
                /* isUsageError= */ true,
                /* isConnectionError= */ false);
        String separator = sentence.endsWith("?") ? " " : suggestions(error);
        String help = "`" + (command + " --help").strip() + "` shows the usage.";
        environment.error((command.isEmpty() ? "" : command + ": ") + sentence + separator + help, null);
        return ExitCode.USAGE.code();
    }

    /** Returns the command's qualified name. Shell commands have no {@code pando} prefix. */
    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName().strip();
    }

    /** Returns suggestions for an unknown argument, best match first, or just a separator if there are none. */
    private static String suggestions(ParameterException error) {
        List<String> similar =
                error instanceof UnmatchedArgumentException unmatched ? CommandSuggestions.of(unmatched) : List.of();
        return similar.isEmpty() ? "; " : ". Did you mean `" + String.join("` or `", similar) + "`? ";
    }

    private static int reportFailure(Exception error, CommandLine command, CliContext environment) {
        environment.out().flush();
        ErrorReport failure = ErrorReport.of(error);
        if (failure.exitCode() == ExitCode.CLOSED_PIPE) {
            return failure.exitCode().code(); // without a message, like a process that SIGPIPE ends
        }
        boolean isConnectionError =
                failure.exitCode() == ExitCode.UNREACHABLE || ErrorReport.unwrapped(error) instanceof JoinException;
        String message = Settings.withOrigins(
                failure.message(), command, failure.exitCode() == ExitCode.USAGE, isConnectionError);
        boolean isVerbose = CommonFlags.isVerbose(command.getCommandSpec());
        environment.error(name(command) + ": " + message, isVerbose ? error : null);
        return failure.exitCode().code();
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }

    /** Provides the version from the jar's manifest. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"pando " + VersionCommand.version()};
        }
    }
}
