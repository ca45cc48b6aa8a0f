package dev.pando.http.endpoints;

import dev.pando.http.access.Admission;
import dev.pando.http.context.ServerContext;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.streams.LongRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request that waits for a lock or a queue's item, without occupying a thread. It counts against the limit on
 * streams, so that waiters cannot crowd out the requests that renew and release.
 *
 * <p>The client may disconnect during the wait. This class checks for that once a second, and again when the wait
 * obtains something, which it then releases. Thread-safe.
 *
 * @param <T> what the request obtains
 */
final class WaitingRequest<T> implements LongRequest {
    private final Exchange exchange;
    private final Consumer<CompletableFuture<Optional<T>>> onTick;

    private final CompletableFuture<Optional<T>> result = new CompletableFuture<>();

    private WaitingRequest(Exchange exchange, Consumer<CompletableFuture<Optional<T>>> onTick) {
        this.exchange = exchange;
        this.onTick = onTick;
    }

    /**
     * Starts a wait for a request whose body has been read.
     *
     * @param wait starts a call that has its own timeout, and that holds nothing once it is cancelled
     * @param undo releases what was obtained for a client that is gone
     */
    static <T> CompletableFuture<Optional<T>> start(
            Exchange exchange,
            ServerContext service,
            Supplier<CompletableFuture<Optional<T>>> wait,
            Function<T, CompletableFuture<?>> undo) {
        return start(exchange, service, wait, undo, result -> {});
    }

    /** @param onTick receives the wait's result once a second, and may complete it to end the wait */
    static <T> CompletableFuture<Optional<T>> start(
            Exchange exchange,
            ServerContext service,
            Supplier<CompletableFuture<Optional<T>>> wait,
            Function<T, CompletableFuture<?>> undo,
            Consumer<CompletableFuture<Optional<T>>> onTick) {
        WaitingRequest<T> waiting = new WaitingRequest<>(exchange, onTick);
        service.followers().add(waiting);
        CompletableFuture<Optional<T>> call;
        try {
            call = wait.get();
        } catch (RuntimeException e) {
            service.followers().remove(waiting);
            throw e;
        }
        CompletableFuture<?> unused = call.whenCompleteAsync(
                (obtained, failure) -> waiting.onCallEnded(obtained, failure, undo), service.executor());
        // The request can end before its call does, for example by a disconnect.
        return waiting.result.whenCompleteAsync(
                (obtained, failure) -> {
                    call.cancel(false);
                    service.followers().remove(waiting);
                },
                service.executor());
    }

    private void onCallEnded(
            Optional<T> obtained, @Nullable Throwable failure, Function<T, CompletableFuture<?>> undo) {
        if (failure != null) {
            fail(failure);
            return;
        }
        boolean isDelivered = deliver(obtained);
        if (!isDelivered && obtained.isPresent()) {
            CompletableFuture<?> unused = undo.apply(obtained.get()); // if this fails, the lease expires
        }
    }

    /** Returns false if the request has already ended, or its client is gone. */
    private synchronized boolean deliver(Optional<T> obtained) {
        endIfDisconnected();
        return result.complete(obtained);
    }

    private synchronized void fail(Throwable failure) {
        result.completeExceptionally(failure);
    }

    private synchronized void endIfDisconnected() {
        if (!result.isDone() && exchange.isDisconnected()) {
            fail(new ProblemException(Problem.NOT_DONE, "The client closed its connection, which ended the wait."));
        }
    }

    @Override
    public Admission admission() {
        return exchange.admission();
    }

    @Override
    public void keepAlive(long nowNanos, long keepAliveNanos) {
        endIfDisconnected();
        onTick.accept(result);
    }

    @Override
    public void end(ProblemException why) {
        fail(why);
    }
}
