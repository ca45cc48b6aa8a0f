package dev.pando.host.runtime;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.LoopKind;
import java.util.function.Function;

/**
 * Keeps a starting host from resuming replicas faster than they catch up and quiesce. Thread-safe.
 *
 * <p>Each resumed replica ticks until its group quiesces. With too many at once, the Raft pool's queue grows, replicas
 * confirm their leaders' requests to quiesce too late, and their ticks keep the queue long. The pacer therefore
 * measures how long a task waits in that queue, and delays the next replica by a multiple of that time.
 *
 * @param loops creates an event loop in one of the thread pools that the host's replicas share
 */
record RecoveryPacer(Function<LoopKind, EventLoop> loops) {
    /** The pause as a multiple of the measured wait. The wait alone is too short to let the queue drain. */
    private static final int PAUSE_PER_WAIT = 8;

    /** Lets a host finish starting even if its running groups keep it busy. */
    private static final long MAX_PAUSE_NANOS = 500_000_000;

    /**
     * Runs the task, which resumes the next replica, after three waits. The first is in the writer pool's queue, so a
     * backlog of log writes also delays the replica. The second is in the Raft pool's queue, and its length determines
     * the third, the pause. Each of the two temporary loops serves only to wait in its pool.
     */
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
            long waitedNanos = raft.nanoTime() - queuedNanos;
            long pauseNanos = Math.min(PAUSE_PER_WAIT * waitedNanos, MAX_PAUSE_NANOS);
            raft.schedule(pauseNanos, () -> {
                raft.close();
                task.run();
            });
        });
    }
}
