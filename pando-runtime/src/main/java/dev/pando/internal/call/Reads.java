package dev.pando.internal.call;

import dev.pando.InterruptedOperationException;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The timeouts of state machine reads, shared by members and clients. */
public final class Reads {
    /** The least time that the first run of an awaited query gets. */
    public static final long FIRST_RUN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Reads() {}

    /** Like {@link #await(CompletableFuture, long, Supplier)}, for a caller that knows nothing of the read's progress. */
    public static <T> T await(CompletableFuture<T> read, long timeoutMs) {
        return await(
                read,
                timeoutMs,
                () -> new NoLeaderException("The read timed out after " + timeoutMs + " ms. Try again."));
    }

    /** Blocks until a read completes, and cancels the read after a timeout or an interrupt. */
    public static <T> T await(CompletableFuture<T> read, long timeoutMs, Supplier<RaftException> onTimeout) {
        try {
            return Futures.await(
                    read,
                    timeoutMs,
                    onTimeout,
                    e -> new InterruptedOperationException(
                            "The thread was interrupted while waiting for a read. Retrying is safe.", e));
        } finally {
            read.cancel(false);
        }
    }

    /** Begins the message of a timeout. A reason must follow. */
    public static String timedOut(MachineType<?, ?> type, long timeoutMs) {
        return "The read of state " + type + " timed out after " + timeoutMs + " ms, because ";
    }

    /** Returns the exception for a timeout that ended while the caller's query was running. */
    public static NotDoneException slowQuery(MachineType<?, ?> type, long timeoutMs) {
        return new NotDoneException(
                timedOut(type, timeoutMs)
                        + "the caller's query was slow: it was still running on the member. Pass a longer timeout, or make the query faster."
                        + " If this client has several queries in flight, the slow one may be another, for which this one had to wait.");
    }

    /** Returns the exception for a timeout that ended while another query held the state machine thread. */
    public static NotDoneException behindSlowQuery(MachineType<?, ?> type, long timeoutMs) {
        return new NotDoneException(
                timedOut(type, timeoutMs)
                        + "another query was slow, and held the member's state machine thread. Try again. To run slow queries on other threads, implement ConcurrentQueryable.");
    }

    /** Returns the exception for a timeout that ended before the member had applied the entries that the read must see. */
    public static NoLeaderException behindBacklog(
            MachineType<?, ?> type, long timeoutMs, long appliedIndex, long requiredIndex) {
        return new NoLeaderException(timedOut(type, timeoutMs) + "the member had applied the log only up to entry "
                + appliedIndex + " of " + requiredIndex + ". Try again, or pass a longer timeout.");
    }
}
