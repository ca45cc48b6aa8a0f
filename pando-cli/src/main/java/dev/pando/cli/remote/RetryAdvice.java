package dev.pando.cli.remote;

import dev.pando.RaftException;
import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;

/**
 * Extends the error of a failed membership change or leadership transfer with whether it may have taken effect, and
 * what to do next.
 */
final class RetryAdvice {
    private RetryAdvice() {}

    /**
     * Runs an admin operation.
     *
     * @throws CommandException if it fails, with the exit code for that failure
     */
    static void runWithAdvice(ClientOptions client, Runnable operation) {
        try {
            operation.run();
        } catch (RaftException e) {
            ErrorReport failure = ErrorReport.of(e);
            throw new CommandException(failure.exitCode(), failure.message() + " " + next(e, client), e);
        }
    }

    private static String next(RaftException error, ClientOptions client) {
        String show = "`pando members --via " + String.join(",", client.via()) + "` shows ";
        return error.mayHaveTakenEffect()
                ? "The operation may have taken effect, or may still do so: " + show + "whether it did; if not, retry."
                : "The operation did not take effect: " + show + "the current members and their states.";
    }
}
