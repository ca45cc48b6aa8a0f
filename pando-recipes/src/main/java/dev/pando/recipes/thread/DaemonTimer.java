package dev.pando.recipes.thread;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** A timer on the real clock, which runs its tasks on the shared {@link RecipeThreads}. Thread-safe. */
public final class DaemonTimer implements LeaseTimer {
    private final RecipeThreads threads;

    /** The due tasks that may block. */
    private final SerialTasks due;

    // Guarded by this.

    /** The delays that may not have passed yet. */
    private final List<Future<?>> delays = new ArrayList<>();

    private boolean isActive;

    public DaemonTimer() {
        this(RecipeThreads.OF_PROCESS);
    }

    public DaemonTimer(RecipeThreads threads) {
        this.threads = threads;
        this.due = new SerialTasks(threads::execute);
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
        }
    }

    @Override
    public void log(Runnable task) {
        threads.log(task);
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
