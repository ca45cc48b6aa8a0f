package dev.pando.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs short tasks on a pool, one thread for each batch. A commit completes many requests at once, and waking a thread
 * for each would cost more than their responses. Tasks must not throw. Thread-safe.
 */
final class BatchingExecutor implements Executor {
    static final int MAX_BATCH = 64;

    private final Executor pool;

    /** The batch that accepts further tasks, even while it runs. Guarded by this. */
    private @Nullable List<Runnable> open;

    BatchingExecutor(Executor pool) {
        this.pool = pool;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (open != null && open.size() < MAX_BATCH) {
            open.add(task);
            return;
        }
        List<Runnable> batch = new ArrayList<>();
        batch.add(task);
        pool.execute(() -> run(batch));
        open = batch;
    }

    private void run(List<Runnable> batch) {
        for (int i = 0; true; i++) {
            Runnable task = taskAt(batch, i);
            if (task == null) {
                return;
            }
            task.run();
        }
    }

    /** Returns null at the end of the batch, and closes it. */
    @SuppressWarnings("ReferenceEquality") // batches are distinguished by identity
    private synchronized @Nullable Runnable taskAt(List<Runnable> batch, int index) {
        if (index < batch.size()) {
            return batch.get(index);
        }
        if (open == batch) {
            open = null;
        }
        return null;
    }
}
