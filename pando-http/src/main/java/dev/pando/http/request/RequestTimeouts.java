package dev.pando.http.request;

import dev.pando.OutcomeUnknownException;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Applies a timeout to the calls that HTTP requests make to the member. One periodic scan checks all calls, because a
 * timer per request would wake a thread for each. Thread-safe.
 */
public final class RequestTimeouts {
    /** Spares quick reads, because a client that has only closed its sending side looks disconnected too. */
    private static final long PROBE_AFTER_NANOS = 1_000_000_000;

    private final long timeoutMs;

    private final Set<InFlight> all = ConcurrentHashMap.newKeySet();

    /** A call in flight. Compared by identity. */
    private static final class InFlight {
        private final CompletableFuture<?> future;
        private final BooleanSupplier isAbandoned;
        private final long beganNanos = System.nanoTime();

        private InFlight(CompletableFuture<?> future, BooleanSupplier isAbandoned) {
            this.isAbandoned = isAbandoned;
            this.future = future;
        }
    }

    public RequestTimeouts(long limitMs) {
        this.timeoutMs = limitMs;
    }

    public long timeoutMs() {
        return timeoutMs;
    }

    /**
     * Returns a copy of the future that fails on timeout. The original is then cancelled, which stops the operation
     * only if it has not started; otherwise it may still take effect.
     */
    public <T> CompletableFuture<T> within(CompletableFuture<T> future) {
        return track(future, () -> false);
    }

    /** Like {@link #within}, for a read, which is also cancelled if its client disconnects. */
    public <T> CompletableFuture<T> read(Exchange exchange, CompletableFuture<T> future) {
        return track(future, exchange::isDisconnected);
    }

    private <T> CompletableFuture<T> track(CompletableFuture<T> future, BooleanSupplier isAbandoned) {
        CompletableFuture<T> limited = future.copy();
        InFlight call = new InFlight(limited, isAbandoned);
        all.add(call);
        CompletableFuture<?> unused = limited.whenComplete((value, failure) -> {
            all.remove(call);
            future.cancel(false);
        });
        return limited;
    }

    /** Fails the calls that have timed out, and the reads whose client has gone. Called periodically. */
    public void failExpired() {
        long now = System.nanoTime();
        all.forEach(each -> {
            if (now - each.beganNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                each.future.completeExceptionally(new OutcomeUnknownException("The request timed out after "
                        + timeoutMs / 1_000 + " s. It may have taken effect, or may still do so."));
            } else if (now - each.beganNanos >= PROBE_AFTER_NANOS) {
                failIfAbandoned(each);
            }
        });
    }

    private static void failIfAbandoned(InFlight call) {
        boolean isAbandoned = call.isAbandoned.getAsBoolean();
        if (isAbandoned) {
            call.future.completeExceptionally(
                    new ProblemException(Problem.NOT_DONE, "The client closed its connection, which ended the read."));
        }
    }
}
