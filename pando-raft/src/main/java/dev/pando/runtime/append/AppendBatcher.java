package dev.pando.runtime.append;

import dev.pando.internal.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What this member's callers append gathers here until the node takes all of it at once. Thread-safe.
 *
 * <p>Who is alone is taken at once. What comes while others are under way waits until these are answered, and goes together then: it
 * shares their round's end, one message to each follower, and a sync.
 *
 * <p>Whoever has just been answered often appends again at once. If the first of them were sent off alone, all others would have to wait
 * for its sync before their own; and once they are apart they stay so. So a node that has answered many waits a moment until they are
 * back, no longer than about a sync takes. Where they don't come back, as with callers who don't wait for answers, that is seldom tried.
 *
 * <p>Nobody waits for longer than a millisecond here, however long a round takes: half of it for answers, and half for those who were
 * answered. And many don't wait at all.
 */
public final class AppendBatcher {
    /** So many go at once, whoever else may come. */
    private static final int ENOUGH = 256;

    /** The longest that is waited for answers since a group left, and then for others since the first of them were about to be answered. */
    private static final long PATIENCE_NANOS = 500_000;

    /** After so many times in vain, once in two to the power of it is enough to find out that it has changed. */
    private static final int MOST_IN_VAIN = 6;

    private final EventLoop node;
    private final Consumer<List<PendingAppend<?>>> taker;

    // Guarded by this.
    private List<PendingAppend<?>> appends = new ArrayList<>();
    private boolean closed;

    /** The node takes them when there are so many. */
    private int wanted = 1;

    // The node's loop's.

    /** Empty: takes turns with {@link #appends}. Null while the taker has it. */
    private @Nullable List<PendingAppend<?>> spare;

    /** Ends the wait for others; null while nobody is waited for. */
    private EventLoop.@Nullable Timer patience;

    /** Whether those are waited for who were answered, and not for answers. */
    private boolean areExpected;

    /** How often in a row they did not come back, up to a bound. */
    private int inVain;

    /** How often it was not tried since. */
    private int skipped;

    /** @param taker is given what has come, on the node's loop, in a list that it may not keep */
    AppendBatcher(EventLoop node, Consumer<List<PendingAppend<?>>> taker) {
        this.node = node;
        this.taker = taker;
    }

    /** Called by any thread; false if nothing is taken any more. */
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

    /** So many callers are about to be answered. Called on the node's loop. */
    void answered(int callers) {
        if (callers == 0) {
            return;
        }
        int together = callers + (areExpected ? wanted() : size());
        if (areExpected) {
            await(together); // not for longer
        } else if (together > 1 && isToBeTried()) {
            stopWaiting();
            patience = node.schedule(PATIENCE_NANOS, this::giveUp);
            areExpected = true;
            await(together);
        } else {
            handOverAll();
        }
    }

    private boolean isToBeTried() {
        if (skipped < (1 << inVain) - 1) {
            skipped++;
            return false;
        }
        skipped = 0;
        return true;
    }

    private void haveCome() {
        if (size() >= wanted()) { // otherwise they were taken meanwhile
            if (areExpected) {
                inVain = 0;
            }
            handOverAll();
        }
    }

    private void await(int number) {
        boolean haveCome;
        synchronized (this) {
            wanted = Math.min(ENOUGH, number);
            haveCome = appends.size() >= wanted;
        }
        if (haveCome) {
            handOverAll();
        }
    }

    private void giveUp() {
        if (areExpected) {
            inVain = Math.min(MOST_IN_VAIN, inVain + 1);
        }
        handOverAll();
    }

    private void stopWaiting() {
        if (patience != null) {
            patience.cancel();
            patience = null;
        }
    }

    /** Whoever is awaited: what has come by now goes before whatever the node does next. Called on its loop. */
    void handOverAll() {
        stopWaiting();
        areExpected = false;
        List<PendingAppend<?>> taken;
        synchronized (this) {
            if (appends.isEmpty()) {
                wanted = 1;
                return; // without the list, to which others may add now
            }
            taken = appends;
            appends = spare == null ? new ArrayList<>() : spare;
            wanted = ENOUGH;
        }
        patience = node.schedule(PATIENCE_NANOS, this::giveUp);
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

    /** Nothing is taken any more. What had come, and was not handed over. */
    public synchronized List<PendingAppend<?>> close() {
        closed = true;
        List<PendingAppend<?>> left = appends;
        appends = new ArrayList<>();
        return left;
    }
}
