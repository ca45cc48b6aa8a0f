package dev.pando.internal.loop;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records which thread is running a task of a serial executor, for {@code BlockingGuard} and {@link StallWatchdog}. The
 * running thread writes without a fence, a lock or a clock; any thread reads.
 */
public final class TaskTracker {
    private final AtomicReference<@Nullable Thread> runner = new AtomicReference<>();
    private final AtomicLong started = new AtomicLong();

    public void begin() {
        started.setOpaque(started.getPlain() + 1);
        runner.setRelease(Thread.currentThread());
    }

    public void end() {
        runner.setRelease(null);
    }

    public boolean isRunningHere() {
        return Thread.currentThread().equals(runner());
    }

    /** Returns null between tasks. */
    @Nullable Thread runner() {
        return runner.getAcquire();
    }

    /** Returns how many tasks have begun. */
    long started() {
        return started.getAcquire();
    }
}
