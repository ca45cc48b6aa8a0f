package dev.pando.internal.command;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the appends that one thread makes back to back in one batch.
 *
 * <p>An idle {@link AppendBatcher} wakes its event loop for the first append that arrives, so that append is committed
 * alone while the next ones wait. A thread that is about to make several appends, such as the HTTP server's, can run
 * them as a <em>burst</em>. The wake-up is then postponed until the burst ends. Called by any thread.
 */
public final class AppendBurst {
    /** The postponed wake-ups of the current thread; null outside a burst. */
    private static final ThreadLocal<@Nullable List<Runnable>> POSTPONED = new ThreadLocal<>();

    private AppendBurst() {}

    /** Runs a task as a burst. The task must be short and must not block: other threads' appends may wait for it. */
    public static void run(Runnable task) {
        List<Runnable> outer = POSTPONED.get();
        List<Runnable> wakeUps = new ArrayList<>();
        POSTPONED.set(wakeUps);
        try {
            task.run();
        } finally {
            POSTPONED.set(outer);
            wakeUps.forEach(Runnable::run);
        }
    }

    /** Passes a task to a loop at the end of the current thread's burst or, outside a burst, now. */
    static void wake(Executor loop, Runnable task) {
        List<Runnable> wakeUps = POSTPONED.get();
        if (wakeUps == null) {
            loop.execute(task);
        } else {
            wakeUps.add(() -> loop.execute(task));
        }
    }
}
