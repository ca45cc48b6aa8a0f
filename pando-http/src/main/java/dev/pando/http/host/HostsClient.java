package dev.pando.http.host;

import dev.pando.PandoClient;
import dev.pando.http.connection.BlockingExecutors;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A host's HTTP server needs the other hosts to list their groups and to reach the shards of a sharded map. This class
 * holds the one {@link PandoClient} for that. The first request that needs the client connects it. Thread-safe; no
 * method but {@link #close} blocks.
 */
final class HostsClient {
    private final Supplier<PandoClient> connect;
    private final Executor connecting = BlockingExecutors.named("connect");

    // Guarded by this.
    private @Nullable CompletableFuture<PandoClient> client;
    private boolean isClosed;

    HostsClient(Supplier<PandoClient> connect) {
        this.connect = connect;
    }

    /** Returns the client. Starts to connect if this is the first call, or if the previous attempt failed. */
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
