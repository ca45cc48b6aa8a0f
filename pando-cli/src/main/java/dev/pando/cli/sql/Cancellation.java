package dev.pando.cli.sql;

import dev.pando.cli.support.CommandException;
import org.jspecify.annotations.Nullable;

/** Passes Ctrl+C from the signal's thread to the running statement. Thread-safe. */
final class Cancellation {
    static final String MESSAGE = "The statement was cancelled.";

    private volatile boolean isRequested;

    /** Stops the running statement; null if none runs. Guarded by this. */
    private @Nullable Runnable stop;

    synchronized void request() {
        isRequested = true;
        if (stop != null) {
            stop.run();
        }
    }

    /** Forgets a request that was meant for earlier input. */
    void reset() {
        isRequested = false;
    }

    /** @throws CommandException if cancellation was requested */
    void check() {
        if (isRequested) {
            throw new CommandException(MESSAGE);
        }
    }

    /** Called before a statement starts. */
    synchronized void stopWith(Runnable action) {
        stop = action;
    }

    /** Called when the statement has ended. Its action does not run afterwards. */
    synchronized void stopNothing() {
        stop = null;
    }
}
