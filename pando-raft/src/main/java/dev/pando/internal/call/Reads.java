package dev.pando.internal.call;

import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The timeouts of state machine reads, shared by members and clients. */
public final class Reads {
    /** The least time that the first run of an awaited query gets. */
    public static final long FIRST_RUN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Reads() {}

    /** Blocks until a read completes, and cancels the read after a timeout or an interrupt. */
    public static <T> T await(CompletableFuture<T> read, long timeoutMs) {
        try {
            return Futures.await(
                    read,
                    timeoutMs,
                    () -> new NoLeaderException("The read timed out after " + timeoutMs
                            + " ms: no leader confirmed it, or this member has not applied enough of the log. Try"
                            + " again; if the problem persists, check that a majority of the voters is running."),
                    e -> new InterruptedOperationException(
                            "The thread was interrupted while waiting for a read. Retrying is safe.", e));
        } finally {
            read.cancel(false);
        }
    }
}
