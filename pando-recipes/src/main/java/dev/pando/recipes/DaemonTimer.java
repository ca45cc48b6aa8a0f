package dev.pando.recipes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;

/** A timer on the real clock, which runs its tasks on the shared {@link RecipeThreads}. Thread-safe. */
final class DaemonTimer implements LeaseTimer {
    private final RecipeThreads threads;

    // Guarded by this.

    /** The delays that may not have passed yet. */
    private final List<Future<?>> delays = new ArrayList<>();

    /** The due tasks that may block. The first one is running, or waits for a worker. */
    private final Queue<Runnable> due = new ArrayDeque<>(1);

    private boolean isActive;

    DaemonTimer() {
        this(RecipeThreads.OF_PROCESS);
    }

    DaemonTimer(RecipeThreads threads) {
        this.threads = threads;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public synchronized void begin() {
        threads.retain();
        isActive = true;
    }

    @Override
    public synchronized void after(long delayNanos, Runnable task) {
        if (delayNanos > 0) {
            promptlyAfter(delayNanos, () -> after(0, task));
        } else if (isActive) {
            due.add(task);
            if (due.size() == 1) {
                runOnWorker(task);
            }
        }
    }

    private void runOnWorker(Runnable task) {
        threads.execute(() -> {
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

    @Override
    public synchronized void promptlyAfter(long delayNanos, Runnable task) {
        if (isActive) {
            delays.removeIf(Future::isDone);
            delays.add(threads.schedule(delayNanos, task));
        }
    }

    @Override
    public synchronized void end() {
        if (isActive) {
            isActive = false;
            delays.forEach(delay -> delay.cancel(false));
            delays.clear();
            threads.release();
        }
    }
}
