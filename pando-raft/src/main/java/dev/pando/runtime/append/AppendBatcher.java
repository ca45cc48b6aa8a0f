package dev.pando.runtime.append;

import dev.pando.internal.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches the appends of this member's callers until the node takes them together. Thread-safe.
 *
 * <p>A lone append is proposed immediately. Appends that arrive while a batch is in flight are proposed together once
 * it completes, so they share one message per follower and one fsync.
 *
 * <p>A caller whose append has just completed often appends again at once. If the first such caller were proposed
 * alone, the others would wait for its fsync before their own, and the two groups would stay out of step. So after
 * completing a batch, the node waits briefly for its callers to return, about as long as an fsync takes. If they do not
 * return, as with asynchronous callers, the node tries this less and less often.
 *
 * <p>No append waits here longer than 1 ms: half of it for the batch in flight, and half for returning callers.
 */
public final class AppendBatcher {
    /** A batch of this size is proposed without waiting for more. */
    private static final int FULL_BATCH = 256;

    /** The longest wait for a batch in flight, and again for its callers to return. */
    private static final long MAX_WAIT_NANOS = 500_000;

    /** Bounds the back-off after unsuccessful waits: the node still tries once in 2^6 batches. */
    private static final int MAX_MISSES = 6;

    private final EventLoop node;
    private final Consumer<List<PendingAppend<?>>> taker;

    // Guarded by this.
    private List<PendingAppend<?>> appends = new ArrayList<>();
    private boolean closed;

    /** The batch size at which the node takes the appends. */
    private int wanted = 1;

    // The fields below belong to the node's loop.

    /** An empty list that alternates with {@link #appends}. Null while the taker holds it. */
    private @Nullable List<PendingAppend<?>> spare;

    /** Ends the current wait; null while the node is not waiting. */
    private EventLoop.@Nullable Timer timeout;

    /** Whether the node is waiting for returning callers rather than for a batch in flight. */
    private boolean areExpected;

    /** How many consecutive waits for returning callers were unsuccessful, up to a bound. */
    private int misses;

    /** How many waits were skipped since the last one. */
    private int skipped;

    /** @param taker receives each batch on the node's loop, in a list that it must not keep */
    AppendBatcher(EventLoop node, Consumer<List<PendingAppend<?>>> taker) {
        this.node = node;
        this.taker = taker;
    }

    /** Queues an append. Returns false if the batcher is closed. Called by any thread. */
    public boolean add(PendingAppend<?> append) {
        boolean isDue;
        synchronized (this) {
            if (closed) {
                return false;
            }
            appends.add(append);
            isDue = appends.size() == wanted;
        }
        if (isDue) {
            node.execute(this::haveCome);
        }
        return true;
    }

    /** Reports that this many callers' appends are about to complete. Called on the node's loop. */
    void answered(int callers) {
        if (callers == 0) {
            return;
        }
        int together = callers + (areExpected ? wanted() : size());
        if (areExpected) {
            await(together); // keeps the current deadline
        } else if (together > 1 && isToBeTried()) {
            stopWaiting();
            timeout = node.schedule(MAX_WAIT_NANOS, this::giveUp);
            areExpected = true;
            await(together);
        } else {
            handOverAll();
        }
    }

    private boolean isToBeTried() {
        if (skipped < (1 << misses) - 1) {
            skipped++;
            return false;
        }
        skipped = 0;
        return true;
    }

    private void haveCome() {
        if (size() >= wanted()) { // otherwise the batch was taken in the meantime
            if (areExpected) {
                misses = 0;
            }
            handOverAll();
        }
    }

    private void await(int number) {
        boolean haveCome;
        synchronized (this) {
            wanted = Math.min(FULL_BATCH, number);
            haveCome = appends.size() >= wanted;
        }
        if (haveCome) {
            handOverAll();
        }
    }

    private void giveUp() {
        if (areExpected) {
            misses = Math.min(MAX_MISSES, misses + 1);
        }
        handOverAll();
    }

    private void stopWaiting() {
        if (timeout != null) {
            timeout.cancel();
            timeout = null;
        }
    }

    /** Passes on the queued appends now, ahead of whatever the node does next. Called on the node's loop. */
    void handOverAll() {
        stopWaiting();
        areExpected = false;
        List<PendingAppend<?>> taken;
        synchronized (this) {
            if (appends.isEmpty()) {
                wanted = 1;
                return; // keep the list, which other threads may add to now
            }
            taken = appends;
            appends = spare == null ? new ArrayList<>() : spare;
            wanted = FULL_BATCH;
        }
        timeout = node.schedule(MAX_WAIT_NANOS, this::giveUp);
        spare = null;
        taker.accept(taken);
        taken.clear();
        spare = taken;
    }

    private synchronized int size() {
        return appends.size();
    }

    private synchronized int wanted() {
        return wanted;
    }

    /** Closes the batcher and returns the appends that were still queued. */
    public synchronized List<PendingAppend<?>> close() {
        closed = true;
        List<PendingAppend<?>> left = appends;
        appends = new ArrayList<>();
        return left;
    }
}
