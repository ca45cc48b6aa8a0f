package dev.pando.http;

import dev.pando.PandoClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client through which a host's server reaches all hosts. The first request that needs it connects it. Thread-safe;
 * no method but {@link #close} blocks.
 */
final class HostsClient {
    private final Supplier<PandoClient> connect;
    private final Executor connecting = blockingExecutor("connect");

    // Guarded by this.
    private @Nullable CompletableFuture<PandoClient> client;
    private boolean isClosed;

    HostsClient(Supplier<PandoClient> connect) {
        this.connect = connect;
    }

    /** Returns an executor for a client's blocking calls. Its one thread ends when it is idle. */
    static Executor blockingExecutor(String name) {
        return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "pando-http-" + name);
            thread.setDaemon(true);
            return thread;
        });
    }

    synchronized CompletableFuture<PandoClient> connected() {
        if (isClosed) {
            throw new ProblemException(Problem.CLOSED, "The server is shutting down; try another host.");
        }
        if (client == null || client.isCompletedExceptionally()) {
            client = CompletableFuture.supplyAsync(connect, connecting);
        }
        return client;
    }

    /** Closes the client and those of its groups. One that is still connecting is closed afterwards. */
    void close() {
        CompletableFuture<PandoClient> last;
        synchronized (this) {
            isClosed = true;
            last = client;
        }
        if (last != null) {
            CompletableFuture<?> unused = last.thenAccept(PandoClient::close);
        }
    }
}
