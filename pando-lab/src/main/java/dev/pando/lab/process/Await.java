package dev.pando.lab.process;

import dev.pando.cli.support.CommandException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Polls for a condition, and on timeout fails with an error that describes the condition. */
public final class Await {
    private static final int POLL_MS = 10;

    private Await() {}

    /** One poll for a value; returns empty while the value is unavailable. */
    public interface Probe<T> {
        Optional<T> poll() throws InterruptedException;
    }

    /** One poll of a condition. */
    public interface Condition {
        boolean holds() throws InterruptedException;
    }

    /**
     * Polls until a value is available and returns it.
     *
     * @param what completes "waiting until ..." in the error message; evaluated only on timeout
     * @throws CommandException on timeout
     */
    public static <T> T value(Supplier<String> what, Duration limit, Probe<T> poll) throws InterruptedException {
        long startNs = System.nanoTime();
        Optional<T> found = poll.poll();
        while (found.isEmpty()) {
            if (System.nanoTime() - startNs > limit.toNanos()) {
                throw new CommandException(String.format(
                        Locale.ROOT, "timed out after %d s waiting until %s", limit.toSeconds(), what.get()));
            }
            Thread.sleep(POLL_MS);
            found = poll.poll();
        }
        return found.get();
    }

    /** Like {@link #value}, for a boolean condition. */
    public static void until(Supplier<String> what, Duration limit, Condition condition) throws InterruptedException {
        value(what, limit, () -> condition.holds() ? Optional.of(true) : Optional.empty());
    }
}
