package dev.pando.recipes;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A timer with its own daemon thread, which does not keep the JVM alive. */
final class DaemonTimer implements LeaseTimer {
    private final ScheduledThreadPoolExecutor executor;

    DaemonTimer(String name) {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Returns the time of all timers, for callers that need no thread. */
    static long now() {
        return System.nanoTime();
    }

    @Override
    public long nanoTime() {
        return now();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        try {
            executor.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The timer has ended, so its lock is no longer needed.
        }
    }

    @Override
    public void end() {
        executor.shutdown();
    }
}
