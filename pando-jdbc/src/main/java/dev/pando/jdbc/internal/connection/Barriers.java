package dev.pando.jdbc.internal.connection;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets concurrent reads share a barrier. A barrier is valid only for the reads that began before it was sent, so a read
 * that finds one in flight joins the next one. Thread-safe.
 */
final class Barriers {
    private final Supplier<CompletableFuture<?>> sender;

    // Guarded by this.
    private boolean isInFlight;
    /** The reads that wait for a barrier that is not sent yet. */
    private final Set<CompletableFuture<Boolean>> next = new LinkedHashSet<>();

    /** @param sender starts a barrier, and never blocks */
    Barriers(Supplier<CompletableFuture<?>> sender) {
        this.sender = sender;
    }

    /** Returns a future that ends with a barrier that is sent after this call began. */
    CompletableFuture<Boolean> join() {
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        synchronized (this) {
            if (isInFlight) {
                next.add(read);
                return read;
            }
            isInFlight = true;
        }
        send(List.of(read));
        return read;
    }

    /** Forgets a read that has given up, so that a long outage does not collect them. */
    synchronized void leave(CompletableFuture<Boolean> read) {
        next.remove(read);
    }

    private void send(List<CompletableFuture<Boolean>> reads) {
        CompletableFuture<?> unused = sender.get().whenComplete((value, failure) -> {
            List<CompletableFuture<Boolean>> following = takeNext();
            if (!following.isEmpty()) {
                send(following);
            }
            if (failure == null) {
                reads.forEach(read -> read.complete(true));
            } else {
                reads.forEach(read -> read.completeExceptionally(failure));
            }
        });
    }

    /** Passes the place of a barrier that has ended to the next one, if any read waits for that. */
    private synchronized List<CompletableFuture<Boolean>> takeNext() {
        List<CompletableFuture<Boolean>> following = new ArrayList<>(next);
        next.clear();
        isInFlight = !following.isEmpty();
        return following;
    }
}
