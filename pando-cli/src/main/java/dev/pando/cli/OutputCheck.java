package dev.pando.cli;

import dev.pando.cli.member.HostCommand;
import dev.pando.cli.member.MemberCommand;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.FollowingCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/** Runs a command, and fails it if its output could not be written. A command that has failed keeps its exit code. */
final class OutputCheck implements IExecutionStrategy {
    private final IExecutionStrategy execution;
    private final CliContext environment;

    OutputCheck(IExecutionStrategy execution, CliContext environment) {
        this.execution = execution;
        this.environment = environment;
    }

    @Override
    public int execute(ParseResult parsed) {
        int exitCode = execution.execute(parsed);
        List<CommandLine> path = parsed.asCommandLineList();
        CommandLine command = path.get(path.size() - 1);
        ErrorReport failure = environment.flushOutput().orElse(null);
        if (failure == null || hasHandled(command, failure)) {
            return exitCode;
        }
        if (failure.exitCode() != ExitCode.CLOSED_PIPE) {
            environment.error(
                    command.getCommandSpec().qualifiedName().strip() + ": " + failure.message()
                            + "; the output is incomplete, but any change that the command made remains in effect",
                    null);
        }
        return exitCode == ExitCode.OK.code() ? failure.exitCode().code() : exitCode;
    }

    /** Servers log the events that they cannot print, and the shell checks each of its lines. */
    private static boolean hasHandled(CommandLine line, ErrorReport failure) {
        if (line.isUsageHelpRequested()) {
            return false;
        }
        Object command = line.getCommand();
        if (command instanceof FollowingCommand following) {
            return following.follows() && failure.exitCode() == ExitCode.CLOSED_PIPE;
        }
        return command instanceof MemberCommand || command instanceof HostCommand || command instanceof ShellCommand;
    }
}
