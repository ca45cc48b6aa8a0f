package dev.pando.host.runtime;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.LoopKind;
import java.util.function.Function;

/**
 * Keeps a starting host from resuming replicas faster than they catch up and quiesce. Thread-safe.
 *
 * <p>Behind a long queue in the Raft pool, replicas confirm their leaders' requests to quiesce too late, and their ticks
 * then keep the queue long. Waiting for one turn does not prevent that, so the pause is a multiple of that wait.
 *
 * @param loops creates a loop in a pool
 */
record RecoveryPacer(Function<LoopKind, EventLoop> loops) {
    private static final int PAUSE_PER_WAIT = 8;

    /** Lets a host finish starting even if its running groups keep it busy. */
    private static final long MAX_PAUSE_NANOS = 500_000_000;

    /** Runs the task after a turn in the writer pool, a turn in the Raft pool, and the pause. */
    void whenDue(Runnable task) {
        EventLoop writer = loops.apply(LoopKind.LOG_WRITER);
        writer.execute(() -> {
            writer.close();
            afterRaftTurn(task);
        });
    }

    private void afterRaftTurn(Runnable task) {
        EventLoop raft = loops.apply(LoopKind.RAFT);
        long queuedNanos = raft.nanoTime();
        raft.execute(() -> {
            long pauseNanos = Math.min(PAUSE_PER_WAIT * (raft.nanoTime() - queuedNanos), MAX_PAUSE_NANOS);
            raft.schedule(pauseNanos, () -> {
                raft.close();
                task.run();
            });
        });
    }
}
