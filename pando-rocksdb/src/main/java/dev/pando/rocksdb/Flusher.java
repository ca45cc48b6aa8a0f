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
 * Starts all flushes of a database, so that a checkpoint is exact without blocking writes. Thread-safe.
 *
 * <p>RocksDB's own checkpoint waits for a flush. This one only switches to new memtables. Once the old ones are flushed,
 * the files hold exactly the state at the switch, until the next flush. The thread that needs that flush therefore
 * completes the checkpoint first, unless its task has. No thread waits for a task that has not started.
 */
final class Flusher {
    /** Well below the size at which RocksDB would flush by itself. */
    private static final long MAX_LIMIT_BYTES = 1 << 30;

    /** After each range deletion, the next read sorts all range tombstones of the memtable again. */
    private static final int MAX_RANGE_TOMBSTONES = 256;

    /** An iterator steps over each entry that a range tombstone of the same memtable covers, even beyond its bounds. */
    private static final int MAX_COVERED_ENTRIES = 10_000;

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

    /** A checkpoint whose files are not linked yet. The snapshot keeps later writes recognizable by sequence number. */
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
        if (activeBytes.addAndGet(bytes) >= limitBytes) {
            startFlush();
        }
        budget.enforce();
    }

    /** Fixes the state, and returns the task that links its files. No write may be in flight. */
    synchronized Callable<Set<Path>> checkpoint(Path source, Path target) throws RocksDBException {
        startFlush();
        CompletableFuture<Set<Path>> result = new CompletableFuture<>();
        pending = new Pending(source, target, db.getSnapshot(), result);
        return () -> {
            completeCheckpoint();
            try {
                return result.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        };
    }

    synchronized void startFlush() throws RocksDBException {
        if (isClosed) {
            return;
        }
        completeCheckpoint();
        budget.add(-activeBytes.getAndSet(0));
        rangeTombstones.set(0);
        coveredEntries.set(0);
        try (FlushOptions options = new FlushOptions().setAllowWriteStall(true)) {
            try {
                db.flush(options.setWaitForFlush(false), families.handles());
            } catch (RocksDBException e) {
                if (!Failures.hasCode(e, Status.Code.TryAgain)) {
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
            Thread.sleep(2);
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
            checkpoint.result.complete(LiveFiles.link(db, checkpoint.snapshot, checkpoint.source, checkpoint.target));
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

    synchronized void close() {
        isClosed = true;
        completeCheckpoint();
        budget.add(-activeBytes.getAndSet(0));
        budget.unregister(this);
    }
}
