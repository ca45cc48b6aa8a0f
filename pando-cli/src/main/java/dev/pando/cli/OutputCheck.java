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

/**
 * Runs a command, and fails it if its standard output could not be written.
 *
 * <p>A {@code PrintStream} hides write errors, so a command that prints to a full disk would otherwise exit with 0. A
 * closed pipe, as in {@code pando list | head}, changes the exit code but causes no message. A command that has already
 * failed keeps its exit code.
 */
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
        if (failure == null || isExempt(command, failure)) {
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

    /**
     * Returns whether the failure needs no report here. A closed pipe is the normal end of a {@link FollowingCommand},
     * members and hosts log the events that they cannot print, and the shell checks the output after each of its lines.
     */
    private static boolean isExempt(CommandLine line, ErrorReport failure) {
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
