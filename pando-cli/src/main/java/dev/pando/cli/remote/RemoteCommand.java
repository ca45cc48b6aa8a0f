package dev.pando.cli.remote;

import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/**
 * The base of the commands that reach a running cluster through a client, such as {@code pando transfer}. It holds the
 * connection options, and adds advice to the errors of admin operations.
 */
abstract class RemoteCommand extends CheckedOptions implements Callable<Integer> {
    final CliContext environment;

    @Mixin
    ClientOptions client = new ClientOptions();

    RemoteCommand(CliContext environment) {
        this.environment = environment;
    }

    /** Runs the command. A failure is thrown, and determines the exit code. */
    abstract void run() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        run();
        environment.out().flush();
        return ExitCode.OK.code();
    }

    final PandoClient connect() {
        return client.connect(environment.library());
    }

    /** Runs a membership change or a leadership transfer; see {@link #runWithAdvice}. */
    final void runOnMembers(Runnable operation) {
        runWithAdvice("members", "the current members and their states", operation);
    }

    /** Runs an operation on a state machine; see {@link #runWithAdvice}. */
    final void runOnMachine(Runnable operation) {
        runWithAdvice("status", "the state machines and their states", operation);
    }

    final void runOnAlarm(Runnable operation) {
        runWithAdvice("status", "the alarms", operation);
    }

    /**
     * Extends the error of a failed admin operation with whether it may have taken effect, and what to do next.
     *
     * @param command the command that shows the operation's effect
     * @param shown what that command shows
     */
    private void runWithAdvice(String command, String shown, Runnable operation) {
        try {
            operation.run();
        } catch (RaftException e) {
            ErrorReport failure = ErrorReport.of(e);
            String show = "`pando " + command + " " + client.asFlags() + "` shows ";
            String advice = e.mayHaveTakenEffect()
                    ? "The operation may have taken effect, or may still do so: " + show
                            + "whether it did; if not, retry."
                    : "The operation did not take effect: " + show + shown + ".";
            throw new CommandException(failure.exitCode(), failure.message() + " " + advice, e);
        }
    }
}
