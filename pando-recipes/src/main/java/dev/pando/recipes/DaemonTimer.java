package dev.pando.recipes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A timer with its own daemon thread, which does not keep the JVM alive. The thread starts when a task is due and ends
 * after an idle second, so a call that only waits, also for its release, costs no thread. Thread-safe.
 */
final class DaemonTimer implements LeaseTimer {
    /** Times the delays of all timers. It runs no task itself, so a task that blocks delays only its own timer. */
    private static final ScheduledThreadPoolExecutor DELAYS =
            new ScheduledThreadPoolExecutor(1, daemons("pando-recipe-timer"));

    private static final ExecutorService SHARED = threadOnDemand("pando-recipe-tasks");

    static {
        DELAYS.setRemoveOnCancelPolicy(true);
        DELAYS.setKeepAliveTime(1, TimeUnit.SECONDS);
        DELAYS.allowCoreThreadTimeOut(true); // the thread ends once nothing is scheduled
    }

    private final ExecutorService executor;

    /** The delays that may not have passed yet. Guarded by this. */
    private final List<Future<?>> delays = new ArrayList<>();

    /** Guarded by this. */
    private boolean isEnded;

    DaemonTimer(String name) {
        this(threadOnDemand(name));
    }

    private DaemonTimer(ExecutorService executor) {
        this.executor = executor;
    }

    /** Returns a timer for tasks that never block. All such timers share one thread. */
    static DaemonTimer onSharedThread() {
        return new DaemonTimer(SHARED);
    }

    private static ExecutorService threadOnDemand(String name) {
        return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name));
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public synchronized void after(long delayNanos, Runnable task) {
        if (isEnded) {
            return;
        }
        if (delayNanos <= 0) {
            Future<?> unused = executor.submit(task);
        } else {
            delays.removeIf(Future::isDone);
            delays.add(DELAYS.schedule(() -> after(0, task), delayNanos, TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public synchronized void end() {
        isEnded = true;
        if (!executor.equals(SHARED)) {
            executor.shutdown();
        }
        delays.forEach(delay -> delay.cancel(false));
        delays.clear();
    }
}
