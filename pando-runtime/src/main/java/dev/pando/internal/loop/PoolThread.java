package dev.pando.internal.loop;

import java.util.Objects;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * One thread of a {@link LoopPool}. It runs the turns that the pool gives it. The {@link StallWatchdog} samples these
 * threads instead of the loops, most of which are idle.
 */
final class PoolThread implements Runnable {
    private static final ThreadLocal<@Nullable PoolThread> CURRENT = new ThreadLocal<>();

    final LoopPool pool;

    // Guarded by the pool's lock.
    final Condition wake;

    /** Whether the thread was started or signalled, and has not looked for a loop since. */
    boolean isWoken = true;

    /** Whether the current turn has lasted so long that the pool may add a thread in this one's place. */
    boolean isStuck;

    long turnStartNanos;

    /** The loop of the current turn. Changed only under the pool's lock. */
    volatile @Nullable PooledLoop loop;

    private final TaskTracker tasks = new TaskTracker();
    private boolean isWatched;

    /** Set before the first turn. */
    private volatile @Nullable Thread thread;

    PoolThread(LoopPool pool, Condition wake) {
        this.pool = pool;
        this.wake = wake;
    }

    /** Returns null unless the current thread belongs to a pool. */
    static @Nullable PoolThread current() {
        return CURRENT.get();
    }

    static @Nullable ApplicationLoop applicationLoopOfCurrentThread() {
        PoolThread current = current();
        return current == null ? null : current.application();
    }

    private @Nullable ApplicationLoop application() {
        PooledLoop running = loop;
        return running == null ? null : running.application();
    }

    /** Whether the thread's own loop or pool has tasks that wait for it. Called by this thread. */
    boolean hasOtherWork() {
        PooledLoop running = loop;
        return pool.hasWaitingLoops() || (running != null && running.hasQueuedTasks());
    }

    @Override
    public void run() {
        CURRENT.set(this);
        thread = Thread.currentThread();
        try {
            boolean hasMore = false;
            while (pool.awaitTurn(this, hasMore)) {
                hasMore = runTurn();
            }
        } catch (TaskAbandoned abandoned) {
            // The pool has already continued without this thread.
        } finally {
            CURRENT.remove();
            if (isWatched) {
                StallWatchdog.SHARED.unwatch(tasks);
            }
        }
    }

    /** Called during a turn. */
    Thread thread() {
        return Objects.requireNonNull(thread);
    }

    /** Called by another thread, which has abandoned this one's task. */
    void leavePool() {
        loop = null;
        StallWatchdog.SHARED.unwatch(tasks);
        thread().setName(thread().getName() + "-abandoned");
    }

    private boolean runTurn() {
        PooledLoop running = Objects.requireNonNull(loop);
        boolean runsApplication = running.application() != null;
        if (runsApplication && !isWatched) {
            isWatched = true;
            StallWatchdog.Reporter reporter = this::stalled;
            StallWatchdog.SHARED.watch(tasks, reporter.withProgress(this::progress));
        }
        Thread.interrupted(); // one loop's interrupt must not fail another's blocking calls
        return running.runTurn(turnStartNanos, runsApplication ? tasks : null);
    }

    private long progress() {
        ApplicationLoop application = application();
        return application == null ? 0 : application.stalls().progress();
    }

    private void stalled(String message, Throwable stack) {
        ApplicationLoop application = application();
        if (application != null) {
            application.stalls().stalled(message, stack);
        }
    }
}
