package dev.pando.cli;

import dev.pando.cli.lab.bench.BenchCommand;
import dev.pando.cli.lab.bench.JoinBenchCommand;
import dev.pando.cli.lab.bench.SnapshotBenchCommand;
import dev.pando.cli.lab.chaos.ChaosCommand;
import dev.pando.cli.lab.demo.DemoCommand;
import dev.pando.cli.lab.sim.ExploreCommand;
import dev.pando.cli.lab.sim.SimCommand;
import dev.pando.cli.member.MemberCommand;
import dev.pando.cli.offline.DumpCommand;
import dev.pando.cli.offline.RecoverCommand;
import dev.pando.cli.offline.RepairCommand;
import dev.pando.cli.offline.VerifyCommand;
import dev.pando.cli.remote.AppendCommand;
import dev.pando.cli.remote.BackupCommand;
import dev.pando.cli.remote.LeaveCommand;
import dev.pando.cli.remote.MembersCommand;
import dev.pando.cli.remote.ReconfigureCommand;
import dev.pando.cli.remote.RemoveCommand;
import dev.pando.cli.remote.StatusCommand;
import dev.pando.cli.remote.TailCommand;
import dev.pando.cli.remote.TransferCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code pando} program. */
@Command(
        name = "pando",
        versionProvider = Main.Version.class,
        description = "A replicated log whose clusters are grown rather than started.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "`pando COMMAND --help` says more of each."})
public final class Main implements Runnable {
    /** An option of every command. */
    public static final String VERBOSE = "--verbose";

    private static final int HELP_COLUMNS = 100;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version and end.")
    void version(boolean asked) {
        // picocli shows it
    }

    private Main() {}

    public static void main(String[] args) {
        System.exit(execute(CliContext.ofThisProcess(), args));
    }

    /** Runs a command, and gives the program's exit code back. */
    static int execute(CliContext environment, String... args) {
        return commandLine(environment).execute(args);
    }

    /** All commands with their options: also what documentation and completion are made of. */
    public static CommandLine commandLine(CliContext environment) {
        CommandLine commands = new CommandLine(new Main())
                .addSubcommand(new MemberCommand.Start(environment))
                .addSubcommand(new MemberCommand.Resume(environment))
                .addSubcommand(new MemberCommand.Join(environment))
                .addSubcommand(new AppendCommand(environment))
                .addSubcommand(new TailCommand(environment))
                .addSubcommand(new StatusCommand(environment))
                .addSubcommand(new MembersCommand(environment))
                .addSubcommand(new LeaveCommand(environment))
                .addSubcommand(new RemoveCommand(environment))
                .addSubcommand(new TransferCommand(environment))
                .addSubcommand(new ReconfigureCommand(environment))
                .addSubcommand(new MemberCommand.Replace(environment))
                .addSubcommand(new RecoverCommand(environment))
                .addSubcommand(new BackupCommand(environment))
                .addSubcommand(new VerifyCommand(environment))
                .addSubcommand(new DumpCommand(environment))
                .addSubcommand(new RepairCommand(environment))
                .addSubcommand(new DemoCommand(environment))
                .addSubcommand(new ChaosCommand(environment))
                .addSubcommand(new CommandLine(new BenchCommand(environment))
                        .addSubcommand(new SnapshotBenchCommand(environment))
                        .addSubcommand(new JoinBenchCommand(environment)))
                .addSubcommand(new SimCommand(environment))
                .addSubcommand(new ExploreCommand(environment))
                .addSubcommand(new ShellCommand(environment))
                .addSubcommand(new CompletionCommand(environment))
                .addSubcommand(new VersionCommand(environment));
        return prepared(commands, environment);
    }

    /** Has commands print, fail and explain themselves like all others. */
    static CommandLine prepared(CommandLine commands, CliContext environment) {
        commands.setOut(writer(environment.out()))
                .setErr(writer(environment.err()))
                .setUsageHelpWidth(HELP_COLUMNS)
                .setParameterExceptionHandler((error, args) -> misused(error, environment))
                .setExecutionExceptionHandler((error, command, parsed) -> failed(error, command, environment));
        addWhatAllHave(commands);
        return commands;
    }

    /** No command: says what there is, as wrong usage. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do");
    }

    private static void addWhatAllHave(CommandLine command) {
        command.addMixin("common", new CommonOptions());
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.exitCodeListHeading("%nExit codes:%n");
        if (usage.exitCodeList().isEmpty()) { // else the command has its own
            usage.exitCodeList(ExitCode.listed());
        }
        command.getSubcommands().values().stream().distinct().forEach(Main::addWhatAllHave); // some have two names
    }

    private static int misused(ParameterException error, CliContext environment) {
        String command = name(error.getCommandLine());
        String message = String.valueOf(error.getMessage()).strip().replaceAll("\\s*\\R\\s*", " ");
        String sentence = message.endsWith(".") ? message.substring(0, message.length() - 1) : message;
        String help = "`" + (command + " --help").strip() + "` lists what there is.";
        environment.err().println((command.isEmpty() ? "" : command + ": ") + sentence + meant(error) + help);
        return ExitCode.USAGE.code();
    }

    /** Commands of the shell have no program before them. */
    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName().strip();
    }

    /** What is spelt like the word that nobody knows, the most similar first; at least the end of the sentence before. */
    private static String meant(ParameterException error) {
        List<String> similar =
                error instanceof UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
        return similar.isEmpty() ? "; " : ". Did you mean `" + String.join("` or `", similar) + "`? ";
    }

    private static int failed(Exception error, CommandLine command, CliContext environment) {
        environment.out().flush();
        ErrorReport failure = ErrorReport.of(error);
        environment.err().println(name(command) + ": " + failure.message());
        if (command.getParseResult().hasMatchedOption(VERBOSE)) {
            error.printStackTrace(environment.err());
        }
        return failure.exitCode().code();
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }

    /** As the jar's manifest has it. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"pando " + VersionCommand.version()};
        }
    }
}
