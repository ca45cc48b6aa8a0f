package dev.pando.internal.command;

import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches the appends that the application makes through a member or a client. Any thread adds appends; the event loop
 * of that member or client takes the batches and sends them to the leader.
 *
 * <p>A lone append is proposed immediately. Appends that arrive while a batch is in flight are proposed together once
 * it completes, so they share one message per follower and one fsync.
 *
 * <p>A caller whose append has just completed often appends again at once. If the first such caller were proposed
 * alone, the others would wait for its fsync before their own, and the two groups would stay out of step. So after
 * completing a batch, the loop waits briefly for its callers to return, about as long as an fsync takes. If they do not
 * return, as with asynchronous callers, the loop tries this less and less often.
 *
 * <p>An append waits up to 0.5 ms for the batch in flight, and as long again for returning callers. The callers of a
 * large batch take longer to return, so the second wait grows with their number, to about 2 ms. On a busy host,
 * {@linkplain EventLoop#batchingDelayNanos both waits are longer}. An {@link AppendBurst} adds its own duration.
 */
public final class AppendBatcher<T> {
    /** A batch of this size is proposed without waiting for more. */
    private static final int FULL_BATCH = 256;

    /** The longest wait for a batch in flight, and again for the callers of a small batch to return. */
    private static final long MAX_WAIT_NANOS = 500_000;

    /** The time allowed for applying one entry of a large batch, completing its future and appending again. */
    private static final long WAIT_PER_CALLER_NANOS = 8_000;

    /** Bounds the back-off after unsuccessful waits: the loop still tries once in 2^6 batches. */
    private static final int MAX_MISSES = 6;

    private final EventLoop loop;
    private final Executor batchExecutor;
    private final Consumer<List<T>> consumer;

    // Guarded by this.
    private List<T> appends = new ArrayList<>();
    private boolean closed;

    /** The batch size at which the loop takes the appends. */
    private int targetSize = 1;

    // The fields below belong to the loop.

    /** An empty list that alternates with {@link #appends}. Null while the consumer holds it. */
    private @Nullable List<T> spare;

    /** Ends the current wait; null while the loop is not waiting. */
    private EventLoop.@Nullable Timer timeout;

    /** Whether a lone append is in flight without a timer. A timer wakes a thread, so only the next append sets it. */
    private boolean isTimerDeferred;

    /** When the deferred timer is due. */
    private long deadlineNanos;

    /** Whether the loop is waiting for returning callers rather than for a batch in flight. */
    private boolean isAwaitingCallers;

    /** How many consecutive waits for returning callers were unsuccessful, up to a bound. */
    private int misses;

    /** How many waits were skipped since the last one. */
    private int skipped;

    /** @param consumer receives each batch on the loop, in a list that it must not keep */
    public AppendBatcher(EventLoop loop, Consumer<List<T>> consumer) {
        this(loop, loop, consumer);
    }

    /** @param batchExecutor passes the task that takes a batch to the loop */
    public AppendBatcher(EventLoop loop, Executor batchExecutor, Consumer<List<T>> consumer) {
        this.loop = loop;
        this.batchExecutor = batchExecutor;
        this.consumer = consumer;
    }

    /** Queues an append. Returns false if the batcher is closed. Called by any thread. */
    public boolean add(T append) {
        boolean isDue;
        synchronized (this) {
            if (closed) {
                return false;
            }
            appends.add(append);
            isDue = appends.size() == targetSize;
        }
        if (isDue) {
            AppendBurst.wake(batchExecutor, this::flushIfDue);
        }
        return true;
    }

    /** Reports that this many callers' appends are about to complete. Called on the loop. */
    public void completing(int callers) {
        if (callers == 0) {
            return;
        }
        int expected = callers + (isAwaitingCallers ? targetSize() : size());
        if (isAwaitingCallers) {
            await(expected); // keeps the current deadline
        } else if (expected > 1 && shouldAwaitCallers()) {
            stopWaiting();
            timeout = loop.schedule(waitForCallersNanos(callers), this::onTimeout);
            isAwaitingCallers = true;
            await(expected);
        } else {
            flush();
        }
    }

    private long waitForCallersNanos(int callers) {
        long neededNanos = Math.min(callers, FULL_BATCH) * WAIT_PER_CALLER_NANOS;
        return loop.batchingDelayNanos(Math.max(MAX_WAIT_NANOS, neededNanos));
    }

    private boolean shouldAwaitCallers() {
        if (skipped < (1 << misses) - 1) {
            skipped++;
            return false;
        }
        skipped = 0;
        return true;
    }

    private void flushIfDue() {
        long remainingNanos = isTimerDeferred && size() > 0 ? deadlineNanos - loop.nanoTime() : 0;
        if (remainingNanos > 0) {
            isTimerDeferred = false;
            timeout = loop.schedule(remainingNanos, this::onTimeout);
            await(FULL_BATCH);
        } else if (size() >= targetSize()) { // otherwise the batch was taken in the meantime
            if (isAwaitingCallers) {
                misses = 0;
            }
            flush();
        }
    }

    private void await(int size) {
        boolean isDue;
        synchronized (this) {
            targetSize = Math.min(FULL_BATCH, size);
            isDue = appends.size() >= targetSize;
        }
        if (isDue) {
            flush();
        }
    }

    private void onTimeout() {
        if (isAwaitingCallers) {
            misses = Math.min(MAX_MISSES, misses + 1);
        }
        flush();
    }

    private void stopWaiting() {
        isTimerDeferred = false;
        if (timeout != null) {
            timeout.cancel();
            timeout = null;
        }
    }

    /** Passes on the queued appends now, ahead of whatever the loop does next. Called on the loop. */
    public void flush() {
        stopWaiting();
        isAwaitingCallers = false;
        List<T> batch;
        synchronized (this) {
            if (appends.isEmpty()) {
                targetSize = 1;
                return; // keep the list, which other threads may add to now
            }
            batch = appends;
            appends = spare == null ? new ArrayList<>() : spare;
            boolean isLone = batch.size() == 1;
            isTimerDeferred = isLone;
            targetSize = isLone ? 1 : FULL_BATCH;
        }
        long waitNanos = loop.batchingDelayNanos(MAX_WAIT_NANOS);
        if (isTimerDeferred) {
            deadlineNanos = loop.nanoTime() + waitNanos;
        } else {
            timeout = loop.schedule(waitNanos, this::onTimeout);
        }
        spare = null;
        consumer.accept(batch);
        batch.clear();
        spare = batch;
    }

    /** Frees the lists that large batches have grown. Called on the loop. */
    public synchronized void trim() {
        spare = null;
        if (appends.isEmpty()) {
            appends = new ArrayList<>();
        }
    }

    private synchronized int size() {
        return appends.size();
    }

    private synchronized int targetSize() {
        return targetSize;
    }

    /** Closes the batcher and returns the appends that were still queued. */
    public synchronized List<T> close() {
        closed = true;
        List<T> queued = appends;
        appends = new ArrayList<>();
        return queued;
    }
}
