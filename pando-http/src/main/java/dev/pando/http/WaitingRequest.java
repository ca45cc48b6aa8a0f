package dev.pando.http;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A request that waits for a lock or an item, without a thread. It counts as a stream, so waiters cannot crowd out the
 * requests that renew and release.
 *
 * <p>It checks for a disconnect once a second, and before it passes on what the wait obtained.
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
                (obtained, failure) -> {
                    if (failure != null) {
                        waiting.fail(failure);
                    } else if (!waiting.deliver(obtained) && obtained.isPresent()) {
                        CompletableFuture<?> unusedUndo =
                                undo.apply(obtained.get()); // if this fails, the lease expires
                    }
                },
                service.executor());
        return waiting.result.whenCompleteAsync(
                (obtained, failure) -> {
                    call.cancel(false);
                    service.followers().remove(waiting);
                },
                service.executor());
    }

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
