package dev.pando.cli.remote;

import dev.pando.Appended;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.PandoClient;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.LineReader;
import dev.pando.cli.support.LineTooLongException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the lines of a stream to the Raft log, one entry each, without waiting for each acknowledgement; the client
 * limits how many are in flight. Stops sending at the first failure, and reports which lines were appended. Not
 * thread-safe.
 */
final class LineAppender {
    private final PandoClient client;
    private final LongConsumer bytesRead;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private @Nullable Appended last;

    private record Sent(long line, CompletableFuture<Appended> outcome) {}

    LineAppender(PandoClient client, LongConsumer bytesRead) {
        this.client = client;
        this.bytesRead = bytesRead;
    }

    /** Returns the log position of the last line, or empty if there were no lines. */
    Optional<Appended> last() {
        return Optional.ofNullable(last);
    }

    /** Appends all lines and blocks until they are committed. */
    void appendAll(LineReader lines) throws IOException {
        try {
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                inFlight.add(new Sent(lines.number(), client.appendAsync(line)));
                bytesRead.accept(lines.bytesRead());
                collectResults(false);
            }
        } catch (LineTooLongException e) {
            collectResults(true);
            throw new CommandException(
                    ExitCode.FAILED,
                    e.getMessage() + ", " + upTo(e.lineNumber() - 1)
                            + "; split the line, then append again starting from that line",
                    e);
        }
        collectResults(true);
    }

    /** Collects results in order: those that are already complete or, if {@code all} is set, all of them. */
    private void collectResults(boolean all) {
        for (Sent head = inFlight.peek(); head != null && (all || head.outcome().isDone()); head = inFlight.peek()) {
            inFlight.remove();
            last = await(head);
        }
    }

    private Appended await(Sent sent) {
        try {
            return sent.outcome().get();
        } catch (ExecutionException e) {
            throw failed(sent, ErrorReport.unwrapped(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(sent, new OutcomeUnknownException("interrupted", e));
        }
    }

    private CommandException failed(Sent sent, Throwable cause) {
        ErrorReport failure = ErrorReport.of(cause);
        return new CommandException(
                failure.exitCode(),
                String.format(
                        Locale.ROOT,
                        "line %,d was not %s, %s%s: %s",
                        sent.line(),
                        cause instanceof NotDoneException ? "appended" : "acknowledged",
                        upTo(sent.line() - 1),
                        laterLines(),
                        failure.message()),
                cause);
    }

    private String upTo(long line) {
        return last == null || line == 0
                ? "no earlier line was appended"
                : String.format(
                        Locale.ROOT, "the %,d before it were appended, the last at index %d", line, last.index());
    }

    /** Waits for the appends still in flight, and describes their outcomes. */
    private String laterLines() {
        long appended = 0;
        long open = 0;
        for (Sent later : inFlight) {
            try {
                later.outcome().get();
                appended++;
            } catch (ExecutionException e) {
                open += ErrorReport.of(e).exitCode() == ExitCode.UNKNOWN ? 1 : 0;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                open++;
            }
        }
        return (appended == 0 ? "" : String.format(Locale.ROOT, ", %,d after it were also appended", appended))
                + (open == 0 ? "" : String.format(Locale.ROOT, ", %,d after it may have been appended", open));
    }
}
