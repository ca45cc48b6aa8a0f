package dev.pando.internal.loop;

/**
 * Tracks how long a pool's loops have recently waited for a turn, and derives from that how long they wait for work to
 * batch. One thread at a time records; any thread reads.
 */
public final class QueueDelay {
    /** From this batching delay on, a pool counts as busy. */
    static final long BUSY_BATCHING_DELAY_NANOS = 5_000_000;

    /** The newest turn has at least this share, 1/n, in the average. */
    private static final int SMOOTHING = 256;

    /** Its share grows with the idle time before it, so that a load that has ended is soon forgotten. */
    private static final long MEMORY_NANOS = 200_000_000;

    /** About as many times as an append waits in a queue between its call and its completion. */
    private static final int WAITS_PER_APPEND = 16;

    /** Waking a thread takes up to this long, so only the rest of a delay is a sign of load. */
    private static final long WAKE_NANOS = 100_000;

    private static final long MAX_BATCHING_DELAY_NANOS = 100_000_000;

    /** One pause, such as a garbage collection, must not count for more than a sustained load does. */
    private static final long MAX_RECORDED_NANOS = 4 * MAX_BATCHING_DELAY_NANOS / WAITS_PER_APPEND;

    private volatile long averageNanos;
    private long lastTurnNanos;

    /** Records a turn that begins now. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time
    public void record(long queuedNanos, long nowNanos) {
        long idleNanos = Math.max(0, Math.min(queuedNanos - lastTurnNanos, MEMORY_NANOS));
        long weightNanos = Math.max(idleNanos, MEMORY_NANOS / SMOOTHING);
        long waitedNanos = Math.min(nowNanos - queuedNanos, MAX_RECORDED_NANOS);
        averageNanos += (waitedNanos - averageNanos) * weightNanos / MEMORY_NANOS;
        lastTurnNanos = nowNanos;
    }

    /** See {@link EventLoop#batchingDelayNanos}. */
    public long batchingDelayNanos(long usualNanos) {
        return Math.max(usualNanos, Math.min(WAITS_PER_APPEND * (averageNanos - WAKE_NANOS), MAX_BATCHING_DELAY_NANOS));
    }
}
