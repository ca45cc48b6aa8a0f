package dev.pando.sqlite.internal.files;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.connection.WriteGate;
import dev.pando.storage.DiskFullException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Moves SQLite's write-ahead log into the database file. A large log takes seconds, so a thread with a connection of
 * its own moves and truncates it, and exists only until then. The state machine thread starts and ends that thread.
 */
final class LogMover implements AutoCloseable {
    /** The most that the state machine thread moves. SQLite also keeps this much of a log that it reuses. */
    static final long SMALL_LOG_BYTES = Link.LOG_LIMIT_BYTES / 2;

    private static final long FIRST_BACK_OFF_MS = 10;
    private static final long MAX_BACK_OFF_MS = 1_000;

    private final Links links;
    private final Path file;
    private final WriteGate gate;
    private final List<Runnable> unpinners = new CopyOnWriteArrayList<>();

    /** Held during each move. */
    private final ReentrantLock moving = new ReentrantLock();

    private final CountDownLatch closed = new CountDownLatch(1);

    /** Completes when the last thread has closed its connection. */
    private volatile CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(true);

    LogMover(Links links, Path file, WriteGate gate) {
        this.links = links;
        this.file = file;
        this.gate = gate;
    }

    /** Opens a connection for moves. Called by any thread. */
    Link open() {
        return links.openForWriting(file).setUp(link -> {
            link.set("synchronous = OFF");
            link.set("busy_timeout = 0");
        });
    }

    /**
     * Moves what no query is in the way of. Like SQLite's automatic WAL checkpoint, it ignores a failure, which loses
     * nothing. Called by any thread.
     */
    void move(Link link) {
        moving.lock();
        try {
            boolean _ = links.whileMovingLog(() -> moveRest(link));
        } finally {
            moving.unlock();
        }
    }

    /**
     * Leaves a log alone that has been moved, because the writer may restart it at any moment. Before version 3.51.3,
     * SQLite can lose pages if that happens while another connection begins a move.
     */
    private boolean moveRest(Link link) {
        if (links.framesToMove() == 0) {
            return true;
        }
        try {
            link.execute("PRAGMA main.wal_checkpoint(PASSIVE)");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /**
     * Moves and empties the log, between the writer's transactions. Returns false if a query, another move or a full
     * disk is in the way, which loses nothing.
     */
    boolean truncate(Link link) {
        boolean isLocked = moving.tryLock();
        if (!isLocked) {
            return false;
        }
        try {
            return links.whileMovingLog(() -> link.count("PRAGMA main.wal_checkpoint(TRUNCATE)")) == 0;
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof DiskFullException) {
                return false;
            }
            throw e;
        } finally {
            moving.unlock();
        }
    }

    long logBytes() {
        return Path.of(file + "-wal").toFile().length();
    }

    // A large log

    void onLargeLog(Runnable unpinIdle) {
        unpinners.add(unpinIdle);
    }

    boolean hasMuchToMove() {
        return links.unmovedBytes() > SMALL_LOG_BYTES;
    }

    /** If this returns true, the thread also moves any large commit that was made before the call. */
    synchronized boolean isRunning() {
        return !ended.isDone();
    }

    /** Starts the thread, which must not be running. */
    void start() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.ofPlatform().name("pando-sqlite-log-mover").daemon().start(() -> run(done));
        ended = done;
    }

    private void run(CompletableFuture<Boolean> done) {
        try {
            while (!done.isDone()) {
                shrinkLog();
                endUnlessNeeded(done);
            }
        } catch (UncheckedIOException e) {
            // Links has reported any corruption or edit. After another failure, the next batch starts a new thread.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            done.complete(true);
        }
    }

    private synchronized void endUnlessNeeded(CompletableFuture<Boolean> done) {
        if (closed.getCount() == 0 || !hasMuchToMove()) {
            done.complete(true);
        }
    }

    /** SQLite does not announce the end of a query that holds the log, so this method polls. */
    private void shrinkLog() throws InterruptedException {
        try (Link link = open()) {
            for (long backOffMs = FIRST_BACK_OFF_MS; ; backOffMs = Math.min(2 * backOffMs, MAX_BACK_OFF_MS)) {
                boolean isSmall = tryToShrink(link);
                if (isSmall) {
                    return;
                }
                boolean isClosed = closed.await(backOffMs, TimeUnit.MILLISECONDS);
                if (isClosed) {
                    return;
                }
            }
        }
    }

    private boolean tryToShrink(Link link) {
        unpinners.forEach(Runnable::run);
        move(link);
        boolean isTruncated = gate.runIfFree(() -> truncateIfMoved(link));
        return isTruncated || logBytes() <= SMALL_LOG_BYTES; // a busy writer restarts the log by itself
    }

    /** The writer waits meanwhile, so a large commit since the last move needs another one first. */
    private boolean truncateIfMoved(Link link) {
        if (hasMuchToMove()) {
            return false;
        }
        return truncate(link);
    }

    /** Waits for a running move. Interrupting it would save nothing, because closing the database moves the log. */
    @Override
    public void close() {
        closed.countDown();
        ended.join();
    }
}
