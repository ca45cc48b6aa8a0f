package dev.pando.runtime.log;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.EventLoop;
import dev.pando.storage.LogStore;
import dev.pando.storage.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hands applied entries to whoever listens, each at a pace of its own: what is recent from memory, the rest from disk.
 * Runs on another loop than the node, so that neither slow listeners nor slow reads delay it; while nobody listens, nothing
 * runs.
 */
public final class EntryDispatcher {
    private static final int RECENT_BYTES = 4 << 20;
    private static final int READ_BYTES = 256 << 10;

    /** Of entries on their way to this loop; beyond it, listeners read from disk. */
    private static final long MAX_QUEUED_BYTES = 16 << 20;

    private final EventLoop loop;
    private final LogStore store;
    private final BiConsumer<IOException, Runnable> onFailure;
    private final Consumer<Throwable> onBrokenListener;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Those there are, and those that are about to be. */
    private final AtomicInteger listeners = new AtomicInteger();

    /** Added to by any thread; taken from by this loop. */
    private final List<Runnable> postponed = Collections.synchronizedList(new ArrayList<>());

    // What the node has said last. Written by its loop.
    private volatile long saidApplied;
    private volatile long saidDurable;

    // All below: this loop's.
    private final List<Feed> feeds = new ArrayList<>();

    private final RecentEntries recent = new RecentEntries(RECENT_BYTES);
    private long applied;
    private long durable;

    /** Set when everybody's feed has ended, before the loop closes. Read by any thread. */
    private volatile @Nullable Throwable ended;

    /** Where entries go. Called on this loop. */
    public interface Sink {
        void accept(List<LogEntry> entries);

        /** No more will come: null if all that was asked for has been handed over, the cause otherwise. */
        void ended(@Nullable Throwable cause);
    }

    /**
     * @param onFailure runs what it is given when it is worth to read once more, or ends everybody's feed
     * @param onBrokenListener hears what a listener's code lets out, which is no matter of the others
     */
    public EntryDispatcher(
            EventLoop loop,
            LogStore store,
            BiConsumer<IOException, Runnable> onFailure,
            Consumer<Throwable> onBrokenListener) {
        this.onBrokenListener = onBrokenListener;
        this.loop = loop;
        this.store = store;
        this.onFailure = onFailure;
    }

    public EventLoop loop() {
        return loop;
    }

    /** The node has applied these. Called by the node's loop. */
    public void applied(List<LogEntry> entries, long durableIndex) {
        long last = entries.get(entries.size() - 1).index();
        saidApplied = last;
        saidDurable = durableIndex;
        if (listeners.get() == 0) {
            return; // who comes next reads from disk what was said now
        }
        long bytes = Entries.bytesOf(entries);
        if (queuedBytes.get() + bytes > MAX_QUEUED_BYTES) {
            loop.execute(() -> advance(last, durableIndex));
            return;
        }
        queuedBytes.addAndGet(bytes);
        loop.execute(() -> {
            queuedBytes.addAndGet(-bytes);
            handOut(entries, bytes);
            advance(last, durableIndex);
        });
    }

    /** At once to those who have come that far and have room; only where others lag are entries kept for them. */
    private void handOut(List<LogEntry> entries, long bytes) {
        boolean isKept = false;
        for (Feed feed : List.copyOf(feeds)) {
            isKept |= !feed.takes(entries, bytes);
        }
        if (isKept) {
            recent.add(entries);
        }
    }

    /** A snapshot takes the place of what would have been applied up to its index. Called by the node's loop. */
    public void installed(long index) {
        saidApplied = index;
        saidDurable = index;
        if (listeners.get() > 0) {
            loop.execute(() -> advance(index, index));
        }
    }

    /** More is durable. Called by the node's loop. */
    public void durable(long durableIndex) {
        boolean isAwaited = saidApplied > saidDurable;
        saidDurable = durableIndex;
        if (isAwaited && listeners.get() > 0) {
            loop.execute(() -> advance(applied, durableIndex));
        }
    }

    /**
     * Runs a task on this loop after a while, or when everybody's feed has ended if that is sooner. Called by any thread.
     *
     * @return false if it is too late for that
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

    /** Everybody's feed ends. Called by any thread. */
    public void end(@Nullable Throwable cause) {
        Throwable why = cause == null ? new ClosedException("The member is closed.") : cause;
        ended = why;
        loop.execute(() -> {
            List<Feed> all = List.copyOf(feeds);
            feeds.clear();
            listeners.addAndGet(-all.size());
            all.forEach(feed -> guarded(() -> feed.sink.ended(why)));
            while (!postponed.isEmpty()) {
                guarded(postponed.remove(0));
            }
        });
    }

    /** What one listener's code throws is no matter of the others. */
    private void guarded(Runnable toSink) {
        try {
            toSink.run();
        } catch (RuntimeException e) {
            onBrokenListener.accept(e);
        }
    }

    /**
     * Begins to feed a sink. Called by any thread.
     *
     * @param lastIndex where it ends, be it applied already or not; {@code Long.MAX_VALUE} to go on for ever
     */
    public Feed feed(long fromIndex, long lastIndex, Sink sink) {
        Feed feed = new Feed(fromIndex, lastIndex, sink);
        listeners.incrementAndGet();
        loop.execute(() -> {
            Throwable cause = ended;
            if (cause == null) {
                feeds.add(feed);
                advance(saidApplied, saidDurable); // what was said while nobody listened
            } else {
                listeners.decrementAndGet();
                guarded(() -> sink.ended(cause)); // since whoever asked has looked
            }
        });
        Throwable why = ended;
        if (why != null) {
            sink.ended(why); // the loop may be gone; to hear it twice does no harm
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

    /** What all listeners have been handed is not kept: whoever begins there reads it from disk. */
    private void dropPassed() {
        long needed = Long.MAX_VALUE;
        for (Feed feed : feeds) {
            needed = Math.min(needed, feed.next);
        }
        recent.dropBefore(needed);
    }

    private CompactedException compacted(long index) {
        SnapshotStore.Snapshot snapshot = store.snapshots().current();
        long covered = snapshot == null ? store.baseIndex() : snapshot.point().index();
        return new CompactedException(
                "Entry " + index + " was dropped: the log begins after " + store.baseIndex() + ", and a snapshot up to "
                        + covered + " takes the place of what was before. Begin with that: listenFromSnapshot().",
                covered);
    }

    /** One listener's place in the log. */
    public final class Feed {
        private final Sink sink;
        private long next;
        private final long lastIndex;
        private long credit;

        /** It is about to go on by itself. */
        private boolean pumping;

        private Feed(long fromIndex, long lastIndex, Sink sink) {
            this.next = fromIndex;
            this.lastIndex = lastIndex;
            this.sink = sink;
        }

        /** The sink has room for so many more bytes. Called by any thread. */
        public void credit(long bytes) {
            loop.execute(() -> {
                credit += bytes;
                pump();
            });
        }

        public void close() {
            loop.execute(this::remove);
        }

        private void remove() {
            if (feeds.remove(this) && listeners.decrementAndGet() == 0) {
                recent.clear(); // what comes next is not added
            }
        }

        /** Whether these are all that it needs next, and were handed over. */
        private boolean takes(List<LogEntry> entries, long bytes) {
            boolean isNext = entries.get(0).index() == next
                    && entries.get(entries.size() - 1).index() <= lastIndex;
            if (pumping || !isNext || credit <= 0 || next <= store.baseIndex()) {
                return false;
            }
            guarded(() -> hand(entries, bytes));
            return true;
        }

        private void hand(List<LogEntry> entries, long bytes) {
            next += entries.size();
            credit -= bytes;
            sink.accept(entries);
        }

        private void pump() {
            if (pumping || !feeds.contains(this)) {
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
            hand(wanted, Entries.bytesOf(wanted));
            if (next > lastIndex || (credit > 0 && next <= applied)) {
                // One chunk a turn, so that a listener far behind doesn't hold up the others.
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
                return endCompacted(); // though it may be in memory still: what is dropped is dropped for all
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
                onFailure.accept(e, this::pumpLater);
                return List.of();
            }
        }
    }
}
