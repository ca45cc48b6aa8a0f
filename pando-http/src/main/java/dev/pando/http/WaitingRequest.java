package dev.pando.http;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;

/**
 * A request that waits for a lock or an item, without a thread. It counts as a stream, so waiters cannot crowd out the
 * requests that renew and release.
 *
 * <p>Jetty does not read from a connection while its request is being handled, and so does not notice a disconnect. This
 * class reads instead: once a second, and before it passes on what the wait obtained.
 */
final class WaitingRequest<T> implements LongRequest {
    private static final int PROBE_BYTES = 256;

    private final Exchange exchange;

    /** Completed under this object's lock, because Jetty resumes reading after the response. */
    private final CompletableFuture<Optional<T>> result = new CompletableFuture<>();

    private WaitingRequest(Exchange exchange) {
        this.exchange = exchange;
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
        if (exchange.header(SessionEndpoints.HEADER).isPresent()) {
            throw ProblemException.invalid("A request with 'waitMs' cannot have an " + SessionEndpoints.HEADER
                    + ", because a disconnect withdraws it. Omit one of them; the number is still unused.");
        }
        WaitingRequest<T> waiting = new WaitingRequest<>(exchange);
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
        if (!result.isDone() && !isConnected()) {
            fail(new ProblemException(Problem.NOT_DONE, "The client closed its connection, which ended the wait."));
        }
    }

    private boolean isConnected() {
        EndPoint client = request().getConnectionMetaData().getConnection().getEndPoint();
        try {
            int bytes = client.fill(BufferUtil.allocate(PROBE_BYTES));
            if (bytes > 0) {
                exchange.header(
                        "Connection", "close"); // a pipelined request was consumed, so the client must resend it
            }
            return bytes >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public Request request() {
        return exchange.request();
    }

    @Override
    public void keepAlive(long nowNanos, long keepAliveNanos) {
        endIfDisconnected();
    }

    @Override
    public void end(ProblemException why) {
        fail(why);
    }
}
