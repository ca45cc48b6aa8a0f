package dev.pando.internal.service;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The future of a service's command, through which its caller says how long it waits. {@link
 * CompletableFuture#orTimeout} on such a future does that too. Thread-safe.
 */
public interface TimedCall {
    /** States that the caller waits for at most this long from now on. */
    void limitTo(long timeoutNanos);

    /**
     * States that the caller has probably gone. Unless the command has started, it then fails as not done. Otherwise
     * the future still gets its outcome.
     */
    void giveUp();

    /** States that the command need not keep its order with other commands of the thread that submitted it. */
    void allowReordering();

    /** A command's future, from which the future of its converted result is derived. */
    interface Source {
        /** Returns an incomplete future. It is a {@code TimedCall} for the same command, if that is a service's. */
        <T extends @Nullable Object> CompletableFuture<T> newResult();
    }
}
