package dev.pando.recipes.thread;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Runs tasks in order and one at a time, so that they occupy at most one worker of a pool. Thread-safe. */
final class SerialTasks {
    private final Executor workers;

    /** The first task is running, or waits for a worker. Guarded by this. */
    private final Queue<Runnable> due = new ArrayDeque<>(1);

    SerialTasks(Executor workers) {
        this.workers = workers;
    }

    synchronized void add(Runnable task) {
        due.add(task);
        if (due.size() == 1) {
            runOnWorker(task);
        }
    }

    private void runOnWorker(Runnable task) {
        workers.execute(() -> {
            try {
                task.run();
            } finally {
                runNext();
            }
        });
    }

    private synchronized void runNext() {
        due.remove();
        if (!due.isEmpty()) {
            runOnWorker(due.element());
        }
    }
}
