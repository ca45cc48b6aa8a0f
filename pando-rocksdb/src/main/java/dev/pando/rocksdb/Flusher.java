package dev.pando.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Starts all memtable flushes of a database, and takes its checkpoints. A checkpoint must hold exactly the state at one
 * log index. RocksDB's own checkpoint would block commands until a flush has ended, so this class takes two steps.
 *
 * <p>First, {@link #checkpoint} starts a flush between two commands, and does not wait for it. Later writes go to new
 * memtables. Second, a background task waits for that flush and links the files, which then hold exactly the state at
 * the first step.
 *
 * <p>Another flush between the steps would add later writes to the files. A thread that needs a flush therefore
 * performs the second step itself, unless the task already has. It never waits for a task that has not started.
 * Thread-safe.
 */
final class Flusher {
    /** The highest limit on the active memtables. It is well below the size at which RocksDB would flush by itself. */
    private static final long MAX_LIMIT_BYTES = 1 << 30;

    /**
     * This many range deletions cause a flush. After each range deletion, the next read sorts all range tombstones of
     * the memtable again.
     */
    private static final int MAX_RANGE_TOMBSTONES = 256;

    /**
     * This many memtable entries under range tombstones cause a flush. An iterator steps over each such entry, even
     * beyond its bounds.
     */
    private static final int MAX_COVERED_ENTRIES = 10_000;

    private static final long POLL_MS = 2;

    private final RocksDB db;
    private final Families families;
    private final Writer writer;
    private final long limitBytes;
    private final MemtableBudget budget;

    /** The estimated size of the active memtables. Not guarded, because writes must not wait for a checkpoint. */
    private final AtomicLong activeBytes = new AtomicLong();

    private final AtomicLong rangeTombstones = new AtomicLong();
    private final AtomicLong coveredEntries = new AtomicLong();
    private final AtomicLong flushes = new AtomicLong();

    private @Nullable Pending pending;
    private boolean isClosed;

    /**
     * A checkpoint whose files are not linked yet.
     *
     * @param snapshot RocksDB's snapshot at the first step. Its sequence number reveals files with later writes
     */
    private record Pending(Path source, Path target, Snapshot snapshot, CompletableFuture<Set<Path>> result) {}

    Flusher(RocksDB db, Families families, Writer writer, long limitBytes, MemtableBudget budget) {
        this.db = db;
        this.families = families;
        this.writer = writer;
        this.limitBytes = Math.min(limitBytes, MAX_LIMIT_BYTES);
        this.budget = budget;
        budget.register(this);
    }

    long activeBytes() {
        return activeBytes.get();
    }

    long flushes() {
        return flushes.get();
    }

    void onRangeDeleted(long entriesInMemtable) throws RocksDBException {
        long count = rangeTombstones.incrementAndGet();
        long covered = coveredEntries.addAndGet(entriesInMemtable);
        if (count >= MAX_RANGE_TOMBSTONES || covered >= MAX_COVERED_ENTRIES) {
            startFlush();
        }
    }

    /** Drops a column family. Like a flush, that changes the files, which a pending checkpoint must link first. */
    synchronized void drop(int family) throws RocksDBException {
        completeCheckpoint();
        families.drop(family);
    }

    void onWritten(long bytes) throws RocksDBException {
        budget.add(bytes);
        long totalBytes = activeBytes.addAndGet(bytes);
        if (totalBytes >= limitBytes) {
            startFlush();
        }
        budget.enforce();
    }

    /** Begins a checkpoint, and returns the task that links its files. No write may be in flight. */
    synchronized Callable<Set<Path>> checkpoint(Path source, Path target) throws RocksDBException {
        startFlush();
        CompletableFuture<Set<Path>> result = new CompletableFuture<>();
        pending = new Pending(source, target, db.getSnapshot(), result);
        return () -> awaitCheckpoint(result);
    }

    private Set<Path> awaitCheckpoint(CompletableFuture<Set<Path>> result) throws Exception {
        completeCheckpoint();
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    synchronized void startFlush() throws RocksDBException {
        if (isClosed) {
            return;
        }
        completeCheckpoint();
        releaseBudget();
        rangeTombstones.set(0);
        coveredEntries.set(0);
        try (FlushOptions options = new FlushOptions().setAllowWriteStall(true)) {
            try {
                db.flush(options.setWaitForFlush(false), families.handles());
            } catch (RocksDBException e) {
                if (!RocksErrors.hasCode(e, Status.Code.TryAgain)) {
                    throw e;
                }
                // While RocksDB stops writes, it accepts only a flush that waits.
                db.flush(options.setWaitForFlush(true), families.handles());
            }
        }
        flushes.incrementAndGet();
    }

    /** Waits for the flushes in flight. It polls, because RocksDB's own wait would flush the active memtables too. */
    synchronized void awaitFlush() throws RocksDBException, InterruptedException {
        while (!isClosed && isFlushing()) {
            if (db.getLongProperty("rocksdb.background-errors") > 0) {
                writer.throwIfFailed();
            }
            Thread.sleep(POLL_MS);
        }
    }

    private boolean isFlushing() throws RocksDBException {
        for (ColumnFamilyHandle family : families.handles()) {
            if (db.getLongProperty(family, "rocksdb.num-immutable-mem-table") > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Performs the second step of the pending checkpoint, if there is one. A failure goes to its task, not to the
     * caller.
     */
    private synchronized void completeCheckpoint() {
        Pending checkpoint = pending;
        if (checkpoint == null) {
            return;
        }
        pending = null;
        try {
            if (isClosed) {
                throw new IOException("The state machine is closed.");
            }
            awaitFlush();
            Set<Path> immutableFiles = LiveFiles.link(db, checkpoint.snapshot, checkpoint.source, checkpoint.target);
            checkpoint.result.complete(immutableFiles);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            checkpoint.result.completeExceptionally(e);
        } catch (RocksDBException e) {
            checkpoint.result.completeExceptionally(LiveFiles.explain(db, checkpoint.source, e));
        } catch (IOException | RuntimeException | Error e) {
            checkpoint.result.completeExceptionally(e);
        } finally {
            db.releaseSnapshot(checkpoint.snapshot);
        }
    }

    private void releaseBudget() {
        long releasedBytes = activeBytes.getAndSet(0);
        budget.add(-releasedBytes);
    }

    synchronized void close() {
        isClosed = true;
        completeCheckpoint();
        releaseBudget();
        budget.unregister(this);
    }
}
