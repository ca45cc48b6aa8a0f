package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.NotDoneException;
import dev.pando.Raft;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command that has not run, because a transaction of the JDBC driver has the write lock. The leader
 * has queued the command's session for a turn, so the caller waits for that turn and submits the command again. The
 * leader cannot hold the command instead, because the transaction's commit may be behind it in the same session.
 */
public final class LockedOut {
    /** The outcome has the form of a declared error with this name, so it needs no format of its own. */
    public static final String ERROR = "@locked";

    /** The error has no fields, so its message carries the longest wait, in milliseconds. */
    private static final String JSON = """
            {"type":"@locked","value":null,"@uncompared":"%s"}""";

    /** The JSON before the wait. Comparing it spares parsing every other outcome. */
    private static final byte[] START = JSON.substring(0, JSON.indexOf("%s")).getBytes(US_ASCII);

    private LockedOut() {}

    public static byte[] encode(long waitMs) {
        return JSON.formatted(waitMs).getBytes(US_ASCII);
    }

    /** Returns the longest wait; empty for any other outcome. */
    public static Optional<Duration> waitIn(byte[] outcome) {
        int length = START.length;
        if (outcome.length < length || !Arrays.equals(outcome, 0, length, START, 0, length)) {
            return Optional.empty();
        }
        return Optional.of(parseWait(Reply.of("", outcome).message()));
    }

    /** Returns the longest wait, given the message of this error. */
    public static Duration parseWait(String message) {
        return Duration.ofMillis(Long.parseLong(message));
    }

    /**
     * Submits a command until it has run, and returns its outcome.
     *
     * @param timeout null for the default
     * @param submit receives the remaining timeout
     * @param waitIn returns the longest wait if an outcome is locked out
     * @param awaitTurn runs {@link BuiltIn#awaitTurn} with a timeout
     */
    public static <T> T untilRun(
            @Nullable Duration timeout,
            Function<@Nullable Duration, T> submit,
            Function<T, Optional<Duration>> waitIn,
            Consumer<Duration> awaitTurn) {
        long startNanos = System.nanoTime();
        T outcome = submit.apply(timeout);
        for (Optional<Duration> wait = waitIn.apply(outcome); wait.isPresent(); wait = waitIn.apply(outcome)) {
            awaitTurn.accept(Collections.min(List.of(wait.get(), remaining(timeout, startNanos))));
            outcome = submit.apply(remaining(timeout, startNanos));
        }
        return outcome;
    }

    private static Duration remaining(@Nullable Duration timeout, long startNanos) {
        Duration whole = timeout == null ? Raft.options().appendTimeout() : timeout;
        Duration left = whole.minusNanos(System.nanoTime() - startNanos);
        if (left.compareTo(Duration.ofMillis(1)) < 0) {
            throw new NotDoneException(
                    "The command was not run, because a JDBC transaction has kept the write lock for "
                            + whole.toMillis() + " ms. The status names its member.");
        }
        return left;
    }
}
