package dev.pando.transport.tcp;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transport's timer thread, which runs timeouts and periodic tasks. Tasks must be short and must not block. */
final class TransportTimer {
    private static final Logger LOG = LoggerFactory.getLogger(TransportTimer.class);

    private final Threads threads;
    private final ScheduledThreadPoolExecutor executor;

    TransportTimer(ThreadFactory threads) {
        this.threads = new Threads(threads);
        executor = new ScheduledThreadPoolExecutor(1, task -> this.threads.create("pando-watch", task));
        executor.setRemoveOnCancelPolicy(true);
    }

    /** A deadline or a repeated task. */
    interface Task {
        /** Prevents future runs. A run in progress continues. */
        void cancel();
    }

    /** @return the task, which never runs if the timer has been stopped */
    Task after(Duration delay, Runnable task) {
        return schedule(() -> executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** @return the task, which never runs if the timer has been stopped */
    Task every(Duration interval, Runnable task) {
        long nanos = interval.toNanos();
        return schedule(() -> executor.scheduleWithFixedDelay(guarded(task), nanos, nanos, TimeUnit.NANOSECONDS));
    }

    /** Stops the timer thread and waits for it to end. */
    void end(Duration timeout) {
        executor.shutdownNow();
        if (!threads.awaitEnd(timeout)) {
            LOG.warn("A transport timer task was still running at shutdown.");
        }
    }

    private static Task schedule(Supplier<Future<?>> submit) {
        try {
            Future<?> future = submit.get();
            return () -> future.cancel(false);
        } catch (RejectedExecutionException e) {
            return () -> {};
        }
    }

    /** Logs a task's exception, which would otherwise silently stop a periodic task. */
    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                threads.report(LOG, "A transport timer task failed.", e);
            }
        };
    }
}
