package dev.pando.runtime.append;

import dev.pando.internal.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Delays the leader's next batch briefly, so that the callers of the last batch can join it. Many callers submit again
 * as soon as their last command completes. Without the delay, they would just miss the next batch, and the callers
 * would stay split in two groups, each with a commit of its own.
 *
 * <p>A caller that misses a batch loses one commit, so the delay is shorter than the last commit, or than the
 * evaluation of a large batch. If the callers do not return in time, the leader waits less and less often. Runs on the
 * node's loop.
 */
final class ReturningCallers {
    private static final long WAIT_PER_CALLER_NANOS = 8_000;

    /** A shorter wait is not worth a timer. */
    private static final long MIN_WAIT_NANOS = 250_000;

    private static final long MAX_WAIT_NANOS = 10_000_000;

    private final EventLoop loop;
    private final WaitBackoff backoff = new WaitBackoff();

    /** The size of the last batch. */
    private int callers;

    /** How many of {@link #callers} have not submitted another command since the commit. */
    private int absentCallers;

    private boolean isCommitting;
    private long appendedNanos;
    private long committedNanos;

    /** Null unless a batch is waiting. */
    private @Nullable Runnable waiting;

    private EventLoop.Timer timeout = () -> {};

    ReturningCallers(EventLoop loop) {
        this.loop = loop;
    }

    void batchAppended(int commands) {
        callers = commands;
        absentCallers = 0;
        isCommitting = true;
        appendedNanos = loop.nanoTime();
    }

    /** Notes that the last batch is committed. Further calls for the same batch have no effect. */
    void batchCommitted() {
        if (isCommitting) {
            isCommitting = false;
            committedNanos = loop.nanoTime();
            boolean isSkipped = backoff.skipsNext();
            absentCallers = isSkipped ? 0 : callers;
        }
    }

    void arrived(int commands) {
        absentCallers = Math.max(0, absentCallers - commands);
        if (absentCallers == 0) {
            endWait();
        }
    }

    /** Runs a task once the callers have returned, or are late. */
    void await(Runnable task) {
        long waitNanos = Math.max(callers * WAIT_PER_CALLER_NANOS, (committedNanos - appendedNanos) * 3 / 4);
        if (absentCallers == 0 || waitNanos < MIN_WAIT_NANOS || loop.nanoTime() - committedNanos > MAX_WAIT_NANOS) {
            task.run();
            return;
        }
        waiting = task;
        timeout = loop.schedule(Math.min(MAX_WAIT_NANOS, waitNanos), this::endWait);
    }

    private void endWait() {
        Runnable task = waiting;
        if (task == null) {
            return;
        }
        if (absentCallers <= callers / 4) {
            backoff.succeeded();
        } else {
            backoff.failed();
        }
        clear();
        task.run();
    }

    void clear() {
        timeout.cancel();
        waiting = null;
        callers = 0;
        absentCallers = 0;
    }
}
