package dev.pando.runtime.append;

import dev.pando.internal.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Lets the callers of a large batch join the next one. Many callers submit again as soon as their last command completes.
 * They would otherwise just miss that batch, so that they stay split in two groups, each with a commit of its own.
 *
 * <p>The wait is shorter than the evaluation of the previous batch, so it costs little if the callers do not return.
 * Runs on the node's loop.
 */
final class ReturningCallers {
    /** The callers of a smaller batch are not worth a timer. */
    private static final int MIN_CALLERS = 32;

    private static final long WAIT_PER_CALLER_NANOS = 8_000;
    private static final long MAX_WAIT_NANOS = 2_000_000;

    private final EventLoop loop;

    /** The size of the last batch. */
    private int callers;

    /** How many of those have not been followed by another command. */
    private int absentCallers;

    /** Null unless a batch is waiting. */
    private @Nullable Runnable waiting;

    private EventLoop.Timer timeout = () -> {};

    ReturningCallers(EventLoop loop) {
        this.loop = loop;
    }

    void batchAppended(int commands) {
        callers = commands;
        absentCallers = commands;
    }

    void arrived(int commands) {
        absentCallers = Math.max(0, absentCallers - commands);
        if (absentCallers == 0) {
            endWait();
        }
    }

    /** Runs a task once the callers have returned, or are late. */
    void await(Runnable task) {
        if (callers < MIN_CALLERS || absentCallers == 0) {
            task.run();
            return;
        }
        waiting = task;
        timeout = loop.schedule(Math.min(MAX_WAIT_NANOS, callers * WAIT_PER_CALLER_NANOS), this::endWait);
    }

    private void endWait() {
        Runnable task = waiting;
        if (task != null) {
            clear();
            task.run();
        }
    }

    void clear() {
        timeout.cancel();
        waiting = null;
        callers = 0;
    }
}
