package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.transactional.Recording;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the read-only connections on which application threads take {@link Snapshot}s. Pinning a state costs more than
 * a short query, so an idle connection stays pinned until the database changes. Thread-safe.
 */
public final class Snapshots {
    private static final int MAX_IDLE = 16;

    /** A snapshot keeps SQLite from reusing its write-ahead log, so one that was forgotten must end. */
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

    private final Supplier<Link> opener;

    /** Guarded by this. */
    private final Deque<SnapshotReader> idle = new ArrayDeque<>();

    /** Counts the beginnings and the ends of changes, so it is odd while the database changes. */
    private final AtomicLong changes = new AtomicLong();

    private final Set<Snapshot> open = ConcurrentHashMap.newKeySet();
    private final Set<PrivateReader> privateReaders = ConcurrentHashMap.newKeySet();
    private volatile long schemaReloads;
    private volatile boolean isClosed;

    Snapshots(Supplier<Link> opener) {
        this.opener = opener;
    }

    /**
     * Pins the applied state. Returns null if the store is closed.
     *
     * @param shouldStop called often while a statement runs
     */
    public @Nullable Snapshot take(Recording.State state, BooleanSupplier shouldStop) {
        SnapshotReader reader = null;
        try {
            reader = isClosed ? null : takeReader();
            if (reader != null) {
                reader.pin(changes.get());
                Snapshot snapshot = new Snapshot(this, reader, state, shouldStop);
                open.add(snapshot);
                return snapshot;
            }
        } catch (RuntimeException e) {
            if (reader != null) {
                Link.closeQuietly(reader.link);
            }
            if (!isClosed) {
                throw e;
            }
        }
        return null;
    }

    /**
     * Opens a connection for one application connection alone.
     *
     * @param shouldStop called often while a statement runs
     */
    public PrivateReader openPrivate(BooleanSupplier shouldStop) {
        PrivateReader opened = new PrivateReader(this, new SnapshotReader(opener.get(), schemaReloads), shouldStop);
        privateReaders.add(opened);
        return opened;
    }

    void forget(PrivateReader closed) {
        privateReaders.remove(closed);
    }

    /** Passes over the connections whose statistics may be outdated. */
    private SnapshotReader takeReader() {
        long reloads = schemaReloads;
        for (SnapshotReader pooled = pollIdle(); pooled != null; pooled = pollIdle()) {
            if (pooled.openedAtReloads == reloads) {
                return pooled;
            }
            Link.closeQuietly(pooled.link);
        }
        SnapshotReader opened = new SnapshotReader(opener.get(), reloads);
        opened.replaceCounters();
        return opened;
    }

    private synchronized @Nullable SnapshotReader pollIdle() {
        return idle.pollFirst();
    }

    void giveBack(Snapshot ended, SnapshotReader reader, boolean isReusable) {
        open.remove(ended);
        if (isReusable) {
            keep(reader);
        } else {
            Link.closeQuietly(reader.link);
        }
    }

    private synchronized void keep(SnapshotReader reader) {
        boolean isKept = !isClosed && idle.size() < MAX_IDLE;
        if (isKept && (isChanging() || reader.isOutdated(changes.get()))) {
            isKept = reader.unpin();
        }
        if (isKept) {
            idle.addFirst(reader);
        } else {
            Link.closeQuietly(reader.link);
        }
    }

    private boolean isChanging() {
        return changes.get() % 2 == 1;
    }

    /** Unpins the idle connections, which would otherwise serve the old state and hold the write-ahead log. */
    synchronized void beforeChange() {
        if (isChanging()) {
            return;
        }
        changes.incrementAndGet();
        for (int left = idle.size(); left > 0; left--) {
            keep(idle.removeLast());
        }
    }

    /** Lets go of the write-ahead log while the database is idle. The next snapshots pin the same state again. */
    synchronized void unpinIdle() {
        if (!isChanging()) {
            beforeChange();
            afterChange(schemaReloads);
        }
    }

    synchronized void afterChange(long writerReloads) {
        schemaReloads = writerReloads;
        changes.incrementAndGet();
    }

    void endIdle() {
        long nowNanos = System.nanoTime();
        for (Snapshot snapshot : open) {
            if (snapshot.idleNanos(nowNanos) > IDLE_TIMEOUT.toNanos()) {
                snapshot.end("it was not used for " + IDLE_TIMEOUT.toMinutes() + " minutes");
            }
        }
        for (PrivateReader reader : privateReaders) {
            if (reader.idleNanos(nowNanos) > IDLE_TIMEOUT.toNanos()) {
                reader.close();
            }
        }
    }

    void close() {
        isClosed = true;
        open.forEach(snapshot -> snapshot.end("the member has stopped, or has replaced its database"));
        privateReaders.forEach(PrivateReader::close);
    }

    boolean isClosed() {
        return isClosed;
    }
}
