package dev.pando.http.request;

import dev.pando.OutcomeUnknownException;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.service.TimedCall;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Applies a timeout to the calls that HTTP requests make to the member. One periodic scan checks all calls, because a
 * timer per request would wake a thread for each. Thread-safe.
 */
public final class RequestTimeouts {
    /** Spares quick calls, because a client that has only closed its sending side looks disconnected too. */
    private static final long PROBE_AFTER_NANOS = 1_000_000_000;

    private final long timeoutMs;

    private final Set<InFlight> all = ConcurrentHashMap.newKeySet();

    /** A call in flight. Compared by identity. */
    private static final class InFlight {
        private final CompletableFuture<?> future;
        private final BooleanSupplier isAbandoned;
        private final Consumer<CompletableFuture<?>> onAbandoned;
        private final long beganNanos = System.nanoTime();

        private InFlight(
                CompletableFuture<?> future, BooleanSupplier isAbandoned, Consumer<CompletableFuture<?>> onAbandoned) {
            this.onAbandoned = onAbandoned;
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
        return track(future, () -> false, limited -> {});
    }

    /** Like {@link #within}, for a read, which is also cancelled if its client disconnects. */
    public <T> CompletableFuture<T> read(Exchange exchange, CompletableFuture<T> future) {
        return track(future, exchange::isDisconnected, RequestTimeouts::failRead);
    }

    /**
     * Like {@link #within}, for a service's command, which is not run if its client disconnects before it starts. A
     * command that has started keeps its response, because the client may have closed only its sending side.
     */
    public <T> CompletableFuture<T> command(Exchange exchange, CompletableFuture<T> future, long clientTimeoutMs) {
        if (!(future instanceof TimedCall command)) {
            return within(future);
        }
        command.limitTo(TimeUnit.MILLISECONDS.toNanos(Math.min(timeoutMs, clientTimeoutMs)));
        command.allowReordering();
        return track(future, exchange::isDisconnected, limited -> command.giveUp());
    }

    private static void failRead(CompletableFuture<?> read) {
        read.completeExceptionally(
                new ProblemException(Problem.NOT_DONE, "The client closed its connection, which ended the read."));
    }

    private <T> CompletableFuture<T> track(
            CompletableFuture<T> future, BooleanSupplier isAbandoned, Consumer<CompletableFuture<?>> onAbandoned) {
        CompletableFuture<T> limited = future.copy();
        InFlight call = new InFlight(limited, isAbandoned, onAbandoned);
        all.add(call);
        CompletableFuture<?> unused = limited.whenComplete((value, failure) -> {
            all.remove(call);
            future.cancel(false);
        });
        return limited;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Fails the calls that have timed out, and ends those whose client has gone. Called periodically. */
    public void failExpired() {
        long now = System.nanoTime();
        all.forEach(each -> {
            if (now - each.beganNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                each.future.completeExceptionally(new OutcomeUnknownException("The request timed out after "
                        + timeoutMs / 1_000 + " s. It may have taken effect, or may still do so."));
            } else if (now - each.beganNanos >= PROBE_AFTER_NANOS) {
                endIfAbandoned(each);
            }
        });
    }

    private static void endIfAbandoned(InFlight call) {
        boolean isAbandoned = call.isAbandoned.getAsBoolean();
        if (isAbandoned) {
            call.onAbandoned.accept(call.future);
        }
    }
}
