package dev.pando.http.status;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets concurrent callers share one asynchronous request, and caches its result briefly. Thread-safe. */
final class CoalescedRequest<T> {
    private final Supplier<CompletableFuture<T>> request;
    private final long freshNanos;
    private final LongSupplier nanoTime;

    // Guarded by this.
    private @Nullable CompletableFuture<T> latest;
    private long requestedNanos;

    /** @param freshNanos how long a result is reused, measured from the start of its request */
    CoalescedRequest(Supplier<CompletableFuture<T>> request, long freshNanos, LongSupplier nanoTime) {
        this.request = request;
        this.freshNanos = freshNanos;
        this.nanoTime = nanoTime;
    }

    /** Returns the request in flight or a recent result, and otherwise starts a new request. */
    synchronized CompletableFuture<T> get() {
        long now = nanoTime.getAsLong();
        CompletableFuture<T> known = latest;
        if (known == null || (known.isDone() && now - requestedNanos > freshNanos)) {
            known = request.get();
            latest = known;
            requestedNanos = now;
        }
        return known;
    }
}
