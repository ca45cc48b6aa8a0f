package dev.pando.http.connection;

import dev.pando.internal.command.AppendBurst;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of short requests on a pool, one thread for each batch. A commit completes many requests at once, and
 * waking a thread for each would cost more than their responses. A batch has three stages:
 *
 * <ol>
 *   <li>It sends the responses.
 *   <li>It reads from their connections. A busy client has sent its next request by then, which spares the selector.
 *   <li>It starts the write requests that have arrived on any connection, back to back, so that they share a commit.
 * </ol>
 *
 * <p>The selector is Jetty's thread that waits for input on all connections.
 *
 * <p>A batch never waits for more tasks. Tasks must not block. Thread-safe.
 */
public final class BatchingExecutor implements Executor {
    private static final Logger log = LoggerFactory.getLogger(BatchingExecutor.class);

    /** The most responses in a batch. Further responses go to another thread. */
    public static final int MAX_BATCH = 64;

    private final Executor pool;

    /** The batch whose first two stages the current thread runs. */
    @SuppressWarnings("ThreadLocalUsage") // one for each server, because servers must not share a batch
    private final ThreadLocal<@Nullable Batch> currentBatch = new ThreadLocal<>();

    // Guarded by this.

    /** The batch that accepts further responses, even while it runs; null if there is none. */
    private @Nullable Batch openBatch;

    /** The number of batches in their first two stages. */
    private int runningBatches;

    /** The writes that the next batch to end, or else the selector, will start. */
    private List<Runnable> writes = new ArrayList<>();

    private static final class Batch {
        /** Used only by the batch's thread. */
        final Queue<Runnable> reads = new ArrayDeque<>();

        // Guarded by the executor.
        final Queue<Runnable> responses = new ArrayDeque<>();
        int acceptedResponses;
    }

    BatchingExecutor(Executor pool) {
        this.pool = pool;
    }

    /** Adds a task that sends a response. */
    @Override
    public synchronized void execute(Runnable response) {
        if (openBatch == null || openBatch.acceptedResponses == MAX_BATCH) {
            Batch batch = new Batch();
            pool.execute(() -> run(batch));
            openBatch = batch;
        }
        openBatch.responses.add(response);
        openBatch.acceptedResponses++;
    }

    /** Reads from a connection after the responses of the current thread's batch. Outside a batch, uses the pool. */
    void readConnection(Runnable read) {
        Batch batch = currentBatch.get();
        if (batch == null) {
            pool.execute(read);
        } else {
            batch.reads.add(read);
        }
    }

    /**
     * Starts a write request together with the others that are being read.
     *
     * @param selector starts the writes if no batch is running
     */
    public void startWrite(Runnable write, Executor selector) {
        boolean needsSelector;
        synchronized (this) {
            needsSelector = runningBatches == 0 && writes.isEmpty();
            writes.add(write);
        }
        if (needsSelector) {
            selector.execute(this::runWrites);
        }
    }

    private void run(Batch batch) {
        currentBatch.set(batch);
        synchronized (this) {
            runningBatches++;
        }
        Runnable task = takeTaskOrClose(batch);
        while (task != null) {
            runIsolated(task);
            task = takeTaskOrClose(batch);
        }
        currentBatch.remove();
        runWrites();
    }

    /** Returns the batch's next response or read. If none is left, closes the batch and returns null. */
    @SuppressWarnings("ReferenceEquality") // batches are distinguished by identity
    private synchronized @Nullable Runnable takeTaskOrClose(Batch batch) {
        if (!batch.responses.isEmpty()) {
            return batch.responses.remove();
        }
        if (!batch.reads.isEmpty()) {
            return batch.reads.remove();
        }
        if (openBatch == batch) {
            openBatch = null;
        }
        runningBatches--;
        return null;
    }

    private void runWrites() {
        List<Runnable> due;
        synchronized (this) {
            if (writes.isEmpty()) {
                return;
            }
            due = writes;
            writes = new ArrayList<>();
        }
        AppendBurst.run(() -> due.forEach(BatchingExecutor::runIsolated));
    }

    /** Keeps a failed task from stalling the other connections of its batch. */
    private static void runIsolated(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.warn("An HTTP request failed unexpectedly.", e);
        }
    }
}
