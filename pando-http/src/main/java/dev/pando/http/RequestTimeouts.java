package dev.pando.http;

import dev.pando.OutcomeUnknownException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Applies a timeout to the calls that HTTP requests make to the member. One periodic scan checks all calls, because a
 * timer per request would wake a thread for each. Thread-safe.
 */
final class RequestTimeouts {
    private final long timeoutMs;

    private final Set<InFlight> all = ConcurrentHashMap.newKeySet();

    /** A call in flight. Compared by identity. */
    private static final class InFlight {
        private final CompletableFuture<?> future;
        private final long beganNanos = System.nanoTime();

        private InFlight(CompletableFuture<?> future) {
            this.future = future;
        }
    }

    RequestTimeouts(long limitMs) {
        this.timeoutMs = limitMs;
    }

    long timeoutMs() {
        return timeoutMs;
    }

    /**
     * Returns a copy of the future that fails on timeout. The original is then cancelled, which stops the operation
     * only if it has not started; otherwise it may still take effect.
     */
    <T> CompletableFuture<T> within(CompletableFuture<T> future) {
        CompletableFuture<T> limited = future.copy();
        InFlight call = new InFlight(limited);
        all.add(call);
        CompletableFuture<?> unused = limited.whenComplete((value, failure) -> {
            all.remove(call);
            future.cancel(false);
        });
        return limited;
    }

    /** Fails the calls that have timed out. Called periodically. */
    void failExpired() {
        long now = System.nanoTime();
        all.forEach(each -> {
            if (now - each.beganNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                each.future.completeExceptionally(new OutcomeUnknownException("The request timed out after "
                        + timeoutMs / 1_000 + " s. It may have taken effect, or may still do so."));
            }
        });
    }
}
