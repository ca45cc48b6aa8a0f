package dev.pando.jdbc.internal.connection;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets concurrent reads share a <i>barrier</i>, the request that waits until this member is up to date. It covers only
 * the reads that began before it was sent, so a read that finds one in flight joins the next one. Thread-safe.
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

    /** Forgets a read that has given up, so that such reads do not pile up during a long outage. */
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

    /** Called when a barrier has ended. Returns the waiting reads, for which the caller must send the next one. */
    private synchronized List<CompletableFuture<Boolean>> takeNext() {
        List<CompletableFuture<Boolean>> following = new ArrayList<>(next);
        next.clear();
        isInFlight = !following.isEmpty();
        return following;
    }
}
