package dev.pando.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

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

    private final RocksDB db;
    private final List<ColumnFamilyHandle> families;
    private final long limitBytes;
    private final MemtableBudget budget;

    /** The estimated size of the active memtables. Not guarded, because writes must not wait for a checkpoint. */
    private final AtomicLong activeBytes = new AtomicLong();

    private @Nullable Pending pending;
    private boolean isClosed;

    /** A checkpoint whose files are not linked yet. The snapshot keeps later writes recognizable by sequence number. */
    private record Pending(Path source, Path target, Snapshot snapshot, CompletableFuture<Set<Path>> result) {}

    Flusher(RocksDB db, List<ColumnFamilyHandle> families, long limitBytes, MemtableBudget budget) {
        this.db = db;
        this.families = families;
        this.limitBytes = Math.min(limitBytes, MAX_LIMIT_BYTES);
        this.budget = budget;
        budget.register(this);
    }

    long activeBytes() {
        return activeBytes.get();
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
                throw new IOException(
                        "The checkpoint of RocksDB in " + source + " failed: " + e.getCause(), e.getCause());
            }
        };
    }

    synchronized void startFlush() throws RocksDBException {
        if (isClosed) {
            return;
        }
        completeCheckpoint();
        budget.add(-activeBytes.getAndSet(0));
        try (FlushOptions options = new FlushOptions().setAllowWriteStall(true)) {
            try {
                db.flush(options.setWaitForFlush(false), families);
            } catch (RocksDBException e) {
                if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.TryAgain) {
                    throw e;
                }
                // While RocksDB stops writes, it accepts only a flush that waits.
                db.flush(options.setWaitForFlush(true), families);
            }
        }
    }

    /** Waits for the flushes in flight. It polls, because RocksDB's own wait would flush the active memtables too. */
    synchronized void awaitFlush() throws RocksDBException, InterruptedException {
        while (!isClosed && db.getAggregatedLongProperty("rocksdb.num-immutable-mem-table") > 0) {
            if (db.getLongProperty("rocksdb.background-errors") > 0) {
                throwIfStopped();
            }
            Thread.sleep(2);
        }
    }

    /** An empty write reports the error that has stopped the flushes, if RocksDB has not recovered from it. */
    private void throwIfStopped() throws RocksDBException {
        try (WriteOptions options = new WriteOptions().setDisableWAL(true);
                WriteBatch empty = new WriteBatch()) {
            db.write(options, empty);
        }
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
        } catch (IOException | RocksDBException | RuntimeException | Error e) {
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
