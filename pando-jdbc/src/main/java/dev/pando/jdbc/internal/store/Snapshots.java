package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.transactional.Recording;
import java.time.Duration;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the read-only connections on which application threads take {@link Snapshot}s. Thread-safe. */
public final class Snapshots {
    private static final int MAX_IDLE = 16;

    /** A snapshot keeps SQLite from reusing its write-ahead log, so one that was forgotten must end. */
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

    private final Supplier<Link> opener;
    private final Deque<SnapshotReader> idle = new LinkedBlockingDeque<>(MAX_IDLE);
    private final Set<Snapshot> open = ConcurrentHashMap.newKeySet();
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
    public @Nullable Snapshot take(Recording.State connection, BooleanSupplier shouldStop) {
        SnapshotReader reader = null;
        try {
            reader = isClosed ? null : takeReader();
            if (reader != null) {
                Snapshot snapshot = new Snapshot(this, reader, connection, shouldStop);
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

    /** Passes over the connections whose statistics may be outdated. */
    private SnapshotReader takeReader() {
        long reloads = schemaReloads;
        for (SnapshotReader pooled = idle.pollFirst(); pooled != null; pooled = idle.pollFirst()) {
            if (pooled.openedAtReloads == reloads) {
                return pooled;
            }
            Link.closeQuietly(pooled.link);
        }
        return new SnapshotReader(opener.get(), reloads);
    }

    void giveBack(Snapshot ended, SnapshotReader reader, boolean isReusable) {
        open.remove(ended);
        boolean isKept = isReusable && !isClosed;
        if (isKept) {
            isKept = idle.offerFirst(reader);
        }
        if (!isKept) {
            Link.closeQuietly(reader.link);
        }
    }

    void noteReloads(long writerReloads) {
        schemaReloads = writerReloads;
    }

    void endIdle() {
        long nowNanos = System.nanoTime();
        for (Snapshot snapshot : open) {
            if (snapshot.idleNanos(nowNanos) > IDLE_TIMEOUT.toNanos()) {
                snapshot.end("it was not used for " + IDLE_TIMEOUT.toMinutes() + " minutes");
            }
        }
    }

    void close() {
        isClosed = true;
        open.forEach(snapshot -> snapshot.end("the member has stopped, or has replaced its database"));
    }

    boolean isClosed() {
        return isClosed;
    }
}
