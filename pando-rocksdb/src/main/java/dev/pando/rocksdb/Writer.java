package dev.pando.rocksdb;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes batches to RocksDB without its write-ahead log.
 *
 * <p>When compaction falls behind, RocksDB delays or stops writes. Its own wait ignores interrupts, and never ends if a
 * delay turns into a lasting stop. This class therefore makes RocksDB reject such a write, and waits and retries by
 * itself. Thread-safe.
 */
final class Writer {
    private static final int POLLS_PER_SECOND = 500;

    private final RocksDB db;
    private final BooleanSupplier isClosed;

    private final WriteOptions notWaiting;

    Writer(RocksDB db, Resources resources, BooleanSupplier isClosed) {
        this.db = db;
        this.isClosed = isClosed;

        this.notWaiting = resources.add(new WriteOptions().setDisableWAL(true).setNoSlowdown(true));
    }

    /**
     * Retries until the batch is written. An interrupt, or the closing of the database, ends a wait with {@link
     * CancellationException}.
     */
    void write(WriteBatch batch) throws RocksDBException {
        // RocksDB charges a rejected write against its rate too, so each wait is twice as long as the last.
        long bytes = batch.getDataSize();
        while (true) {
            boolean isWritten = tryWrite(batch);
            if (isWritten) {
                return;
            }
            if (isStopped()) {
                bytes = batch.getDataSize(); // no rate applies, so the back-off starts over
            } else {
                bytes = Math.min(2 * bytes, Integer.MAX_VALUE);
            }
            awaitAllowance(bytes);
        }
    }

    /**
     * Waits as long as writing these bytes takes at RocksDB's limited rate. Returns early if writes are no longer
     * limited, or are stopped.
     */
    private void awaitAllowance(long bytes) throws RocksDBException {
        long remaining = bytes;
        while (remaining > 0) {
            if (Thread.currentThread().isInterrupted() || isClosed.getAsBoolean()) {
                throw new CancellationException("A write was interrupted while RocksDB was stalling writes.");
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / POLLS_PER_SECOND);
            long bytesPerSecond = db.getLongProperty("rocksdb.actual-delayed-write-rate");
            if (bytesPerSecond == 0 || isStopped()) {
                return;
            }
            remaining -= Math.max(1, bytesPerSecond / POLLS_PER_SECOND);
        }
    }

    private boolean isStopped() throws RocksDBException {
        return db.getLongProperty("rocksdb.is-write-stopped") != 0;
    }

    /** An empty write reports the error that has stopped the flushes, if RocksDB has not recovered from it. */
    void throwIfFailed() throws RocksDBException {
        try (WriteBatch empty = new WriteBatch()) {
            tryWrite(empty);
        }
    }

    /** Returns false if RocksDB would have to delay the write. */
    private boolean tryWrite(WriteBatch batch) throws RocksDBException {
        try {
            db.write(notWaiting, batch);
            return true;
        } catch (RocksDBException e) {
            if (RocksErrors.hasCode(e, Status.Code.Incomplete)) {
                return false;
            }
            throw e;
        }
    }
}
