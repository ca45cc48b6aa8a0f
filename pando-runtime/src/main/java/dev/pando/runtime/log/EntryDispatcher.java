package dev.pando.runtime.log;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.ReadFailureHandler;
import dev.pando.runtime.env.BudgetShare;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Delivers applied entries to listeners (the application, clients that tail the log, or the state machines), each at
 * its own pace: recent entries from memory, older ones from disk. Runs on the callback loop or the state machine loop,
 * so that slow listeners and slow reads do not delay the node. Without listeners it does no work.
 */
public final class EntryDispatcher {
    private static final int RECENT_BYTES = 4 << 20;
    private static final int READ_BYTES = 256 << 10;

    /** Bounds the entries queued for this loop. Beyond the bound, listeners read from disk. */
    private static final long MAX_QUEUED_BYTES = 16 << 20;

    private final EventLoop loop;
    private final LogStore store;
    private final BudgetShare budget;
    private final ReadFailureHandler onFailure;
    private final SinkFailureHandler onListenerFailure;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** The number of listeners, including those whose registration is still queued. */
    private final AtomicInteger listeners = new AtomicInteger();

    /** Any thread adds tasks; this loop removes them. */
    private final List<Runnable> postponed = Collections.synchronizedList(new ArrayList<>());

    // The indexes that the node last reported. Written by the node's loop.
    private volatile long reportedApplied;
    private volatile long reportedDurable;

    // The fields below belong to this loop.
    private final List<Feed> feeds = new ArrayList<>();

    private final RecentEntries recent;
    private long applied;
    private long durable;

    /** Set when all feeds end, before the loop closes. Read by any thread. */
    private volatile @Nullable Throwable ended;

    /** Receives what a {@link Sink} has thrown. */
    public interface SinkFailureHandler {
        void sinkFailed(Throwable failure);
    }

    /** Receives entries. Called on the dispatcher's loop. */
    public interface Sink {
        void accept(List<LogEntry> entries);

        /** Ends the stream. The cause is null if all requested entries were delivered. */
        void ended(@Nullable Throwable cause);
    }

    /**
     * @param budget limits the queued and cached entries further
     * @param onFailure receives a failed read, and either runs its retry later or ends all feeds
     * @param onListenerFailure receives an exception from one listener's code; other listeners are not affected
     */
    public EntryDispatcher(
            EventLoop loop,
            LogStore store,
            BudgetShare budget,
            ReadFailureHandler onFailure,
            SinkFailureHandler onListenerFailure) {
        this.onListenerFailure = onListenerFailure;
        this.loop = loop;
        this.store = store;
        this.budget = budget;
        this.recent = new RecentEntries(RECENT_BYTES, budget);
        this.onFailure = onFailure;
    }

    public EventLoop loop() {
        return loop;
    }

    /** Reports entries that the node has applied. Called by the node's loop. */
    public void applied(List<LogEntry> entries, long durableIndex) {
        long last = entries.get(entries.size() - 1).index();
        reportedApplied = last;
        reportedDurable = durableIndex;
        if (listeners.get() == 0) {
            return; // a later listener reads these entries from disk
        }
        long bytes = Entries.bytesOf(entries);
        if (queuedBytes.get() + bytes > budget.limit(MAX_QUEUED_BYTES)) {
            loop.execute(() -> advance(last, durableIndex));
            return;
        }
        addQueued(bytes);
        loop.execute(() -> {
            addQueued(-bytes);
            deliverToFeeds(entries, bytes);
            advance(last, durableIndex);
        });
    }

    private void addQueued(long bytes) {
        long before = queuedBytes.getAndAdd(bytes);
        budget.changed(before, before + bytes);
    }

    /** Drops the cached entries; a listener that still needs them reads them from disk. Called by any thread. */
    public void dropCache() {
        if (listeners.get() > 0) {
            loop.execute(recent::clear);
        }
    }

    /** Delivers to listeners that are caught up and have credit. Caches the entries only if another listener lags. */
    private void deliverToFeeds(List<LogEntry> entries, long bytes) {
        boolean isKept = false;
        for (Feed feed : List.copyOf(feeds)) {
            isKept |= !feed.tryDeliver(entries, bytes);
        }
        if (isKept) {
            recent.add(entries);
        }
    }

    /** Reports that a snapshot has replaced the entries up to this index. Called by the node's loop. */
    public void installed(long index) {
        reportedApplied = index;
        reportedDurable = index;
        if (listeners.get() > 0) {
            loop.execute(() -> advance(index, index));
        }
    }

    /** Reports a new durable index. Called by the node's loop. */
    public void durable(long durableIndex) {
        boolean isAwaited = reportedApplied > reportedDurable;
        reportedDurable = durableIndex;
        if (isAwaited && listeners.get() > 0) {
            loop.execute(() -> advance(applied, durableIndex));
        }
    }

    /**
     * Runs a task on this loop after the delay, or earlier if all feeds end. Called by any thread.
     *
     * @return false if the feeds have already ended
     */
    boolean postpone(long delayNanos, Runnable task) {
        synchronized (postponed) {
            if (ended != null) {
                return false;
            }
            postponed.add(task);
        }
        loop.schedule(delayNanos, () -> {
            if (postponed.remove(task)) {
                task.run();
            }
        });
        return true;
    }

    /** Ends all feeds. Called by any thread. */
    public void end(@Nullable Throwable cause) {
        Throwable why = cause == null ? new ClosedException("The member is closed.") : cause;
        ended = why;
        loop.execute(() -> {
            List<Feed> all = List.copyOf(feeds);
            feeds.clear();
            all.forEach(feed -> feed.isListed = false);
            listeners.addAndGet(-all.size());
            all.forEach(feed -> guarded(() -> feed.sink.ended(why)));
            while (!postponed.isEmpty()) {
                guarded(postponed.remove(0));
            }
        });
    }

    /** Keeps an exception in one listener's code from affecting the others. */
    private void guarded(Runnable toSink) {
        try {
            toSink.run();
        } catch (Throwable e) {
            onListenerFailure.sinkFailed(e);
        }
    }

    /**
     * Starts feeding a sink. Called by any thread.
     *
     * @param lastIndex the last index to deliver, applied yet or not; {@code Long.MAX_VALUE} to follow the log
     */
    public Feed feed(long fromIndex, long lastIndex, Sink sink) {
        Feed feed = new Feed(fromIndex, lastIndex, sink);
        listeners.incrementAndGet();
        loop.execute(() -> {
            Throwable cause = ended;
            if (cause == null) {
                feeds.add(feed);
                feed.isListed = true;
                if (applied < reportedApplied || durable < Math.min(reportedDurable, applied)) {
                    advance(reportedApplied, reportedDurable); // reports were made while there was no listener
                } else {
                    guarded(feed::pump);
                }
            } else {
                listeners.decrementAndGet();
                guarded(() -> sink.ended(cause)); // the dispatcher ended after the caller's check
            }
        });
        Throwable why = ended;
        if (why != null) {
            sink.ended(why); // the loop may be closed; a second notification is harmless
        }
        return feed;
    }

    private void advance(long appliedIndex, long durableIndex) {
        applied = Math.max(applied, appliedIndex);
        durable = Math.max(durable, Math.min(durableIndex, applied));
        for (Feed feed : List.copyOf(feeds)) {
            guarded(feed::pump);
        }
        dropPassed();
    }

    /** Evicts cached entries that all listeners have received. A later listener reads them from disk. */
    private void dropPassed() {
        long needed = Long.MAX_VALUE;
        for (Feed feed : feeds) {
            needed = Math.min(needed, feed.next);
        }
        recent.dropBefore(needed);
    }

    private CompactedException compacted(long index) {
        long base = store.baseIndex();
        SnapshotStore.Snapshot snapshot = store.snapshots().current();
        long covered = snapshot == null ? base : snapshot.point().index();
        return new CompactedException(
                "Entry " + index + " was compacted: the first available index is " + (base + 1)
                        + ". Read from there, or start from the snapshot, which covers the entries up to " + covered
                        + ".",
                covered,
                base + 1);
    }

    /** One listener's position in the log. */
    public final class Feed {
        private final Sink sink;
        private long next;
        private final long lastIndex;
        private long credit;

        /** Whether a further delivery is already scheduled. */
        private boolean pumping;

        /** Whether this is in {@link #feeds}, which may hold thousands. */
        private boolean isListed;

        /** The entries from {@link #next} on that the sink has returned; otherwise empty. */
        private List<LogEntry> returned = List.of();

        private Feed(long fromIndex, long lastIndex, Sink sink) {
            this.next = fromIndex;
            this.lastIndex = lastIndex;
            this.sink = sink;
        }

        /** Allows this many more bytes to be delivered. Called by any thread. */
        public void credit(long bytes) {
            loop.execute(() -> {
                credit += bytes;
                pump();
            });
        }

        /**
         * Delivers nothing until the loop has run the tasks that are queued now. Called within {@link Sink#accept}.
         *
         * @param rest the end of the current delivery that the sink has not processed, which is delivered again
         */
        public void resumeLater(List<LogEntry> rest) {
            returned = rest;
            next -= rest.size();
            credit += Entries.bytesOf(rest);
            pumping = true;
            pumpLater();
        }

        public void close() {
            loop.execute(this::remove);
        }

        private void remove() {
            isListed = false;
            if (feeds.remove(this) && listeners.decrementAndGet() == 0) {
                recent.clear(); // the cache is not fed without listeners
            }
        }

        /**
         * Delivers the entries if they are exactly the next ones that the listener needs, and returns whether it did.
         */
        private boolean tryDeliver(List<LogEntry> entries, long bytes) {
            boolean isNext = entries.get(0).index() == next
                    && entries.get(entries.size() - 1).index() <= lastIndex;
            if (pumping || !isNext || credit <= 0 || next <= store.baseIndex()) {
                return false;
            }
            guarded(() -> deliver(entries, bytes));
            return true;
        }

        private void deliver(List<LogEntry> entries, long bytes) {
            returned = List.of();
            next += entries.size();
            credit -= bytes;
            sink.accept(entries);
        }

        private void pump() {
            if (pumping || !isListed) {
                return;
            }
            if (next > lastIndex) {
                remove();
                sink.ended(null);
                return;
            }
            if (credit <= 0 || next > applied) {
                return;
            }
            List<LogEntry> entries = take();
            if (entries.isEmpty()) {
                return;
            }
            int count = (int) Math.min(entries.size(), lastIndex - next + 1);
            List<LogEntry> wanted = Entries.of(entries).subList(0, count);
            deliver(wanted, Entries.bytesOf(wanted));
            boolean hasMore = next > lastIndex || (credit > 0 && next <= applied);
            if (hasMore && !pumping) {
                // Deliver one chunk per task, so that a lagging listener does not hold up the others.
                pumping = true;
                pumpLater();
            }
        }

        private void pumpLater() {
            loop.execute(() -> {
                pumping = false;
                pump();
            });
        }

        private List<LogEntry> endCompacted() {
            remove();
            sink.ended(compacted(next));
            return List.of();
        }

        private List<LogEntry> take() {
            int maxBytes = (int) Math.min(credit, READ_BYTES);
            if (next <= store.baseIndex()) {
                return endCompacted(); // even if the entry is still cached, so that all listeners behave alike
            }
            if (!returned.isEmpty()) {
                return returned;
            }
            if (recent.has(next)) {
                return recent.from(next, maxBytes);
            }
            if (next > durable) {
                return List.of();
            }
            try {
                List<LogEntry> entries = store.read(next, durable, maxBytes);
                return entries.isEmpty() && next <= store.baseIndex() ? endCompacted() : entries;
            } catch (IOException e) {
                pumping = true;
                onFailure.found(e, this::pumpLater);
                return List.of();
            }
        }
    }
}
