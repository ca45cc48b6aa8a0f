package dev.pando.http.connection;

import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * A server's thread pool. After an asynchronous response, Jetty submits the connection as a task that reads the next
 * request. This pool leaves that task to the batch that sent the response, instead of waking a thread. Thread-safe.
 */
public final class ServerThreads extends QueuedThreadPool {
    private static final int MAX_THREADS = 16;
    private static final int MIN_THREADS = 8;

    private final BatchingExecutor batches = new BatchingExecutor(super::execute);

    public ServerThreads(String name) {
        super(MAX_THREADS, MIN_THREADS);
        setName(name);
        setDaemon(true);
    }

    public BatchingExecutor batches() {
        return batches;
    }

    @Override
    public void execute(Runnable task) {
        if (task instanceof Connection) {
            batches.readConnection(task);
        } else {
            super.execute(task);
        }
    }
}
