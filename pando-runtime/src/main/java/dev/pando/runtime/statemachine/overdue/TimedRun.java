package dev.pando.runtime.statemachine.overdue;

import dev.pando.internal.call.CallTracker;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.service.AbandonableRun;

/**
 * A handler's run with its event loop and timeout, which {@link AbandonedRuns} needs to stop it. Immutable.
 *
 * @param machine the name of the service
 * @param callNumber the run's call in {@code calls}
 * @param onAbandoned continues the loop's work on its new thread
 */
public record TimedRun(
        AbandonableRun run,
        String machine,
        Kind kind,
        EventLoop loop,
        CallTracker calls,
        long callNumber,
        long startNanos,
        long timeoutNanos,
        Runnable onAbandoned) {

    /** Where a handler can run. */
    public enum Kind {
        /** A command or a deadline, which only the leader runs. */
        EVALUATION,
        /** A query, which any member runs. */
        QUERY
    }

    boolean isOverdue() {
        return loop.nanoTime() - startNanos > timeoutNanos;
    }
}
