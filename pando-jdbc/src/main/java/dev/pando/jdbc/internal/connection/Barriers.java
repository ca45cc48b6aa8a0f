package dev.pando.jdbc.internal.connection;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent reads share a barrier. A barrier is valid only for the reads that began before it was sent, so a read
 * that finds one in flight joins the next one. Thread-safe.
 */
final class Barriers {
    private final Supplier<CompletableFuture<?>> sender;

    // Guarded by this.
    private boolean isInFlight;

    /** The barrier that is not sent yet; null if no read waits for one. */
    private @Nullable CompletableFuture<Boolean> next;

    /** @param sender starts a barrier, and never blocks */
    Barriers(Supplier<CompletableFuture<?>> sender) {
        this.sender = sender;
    }

    /** Returns a barrier that is sent after this call began. Other callers share it, so never cancel it. */
    CompletableFuture<Boolean> join() {
        CompletableFuture<Boolean> barrier;
        synchronized (this) {
            barrier = Objects.requireNonNullElseGet(next, CompletableFuture::new);
            if (isInFlight) {
                next = barrier;
                return barrier;
            }
            isInFlight = true;
        }
        send(barrier);
        return barrier;
    }

    private void send(CompletableFuture<Boolean> barrier) {
        CompletableFuture<?> unused = sender.get().whenComplete((value, failure) -> {
            CompletableFuture<Boolean> following = takeNext();
            if (following != null) {
                send(following);
            }
            if (failure == null) {
                barrier.complete(true);
            } else {
                barrier.completeExceptionally(failure);
            }
        });
    }

    /** Passes the place of a barrier that has ended to the next one, if there is one. */
    private synchronized @Nullable CompletableFuture<Boolean> takeNext() {
        CompletableFuture<Boolean> following = next;
        next = null;
        isInFlight = following != null;
        return following;
    }
}
