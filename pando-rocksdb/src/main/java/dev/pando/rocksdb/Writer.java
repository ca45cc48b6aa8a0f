package dev.pando.rocksdb;

import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Writes batches without the write-ahead log. Thread-safe. */
final class Writer {
    private final RocksDB db;
    private final BooleanSupplier isClosed;
    private final WriteOptions waiting;
    private final WriteOptions notWaiting;

    Writer(RocksDB db, Resources resources, BooleanSupplier isClosed) {
        this.db = db;
        this.isClosed = isClosed;
        this.waiting = resources.add(new WriteOptions().setDisableWAL(true));
        this.notWaiting = resources.add(new WriteOptions().setDisableWAL(true).setNoSlowdown(true));
    }

    /** Polls while RocksDB has stopped writes, because its own wait ignores interrupts and may never end. */
    void write(WriteBatch batch) throws RocksDBException {
        while (true) {
            boolean isWritten = tryWrite(batch);
            if (isWritten) {
                return;
            }
            if (db.getLongProperty("rocksdb.is-write-stopped") == 0) {
                db.write(waiting, batch); // only delayed
                return;
            }
            if (Thread.currentThread().isInterrupted() || isClosed.getAsBoolean()) {
                throw new CancellationException("A write was interrupted while RocksDB had stopped all writes.");
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    /** An empty write reports the error that has stopped the flushes, if RocksDB has not recovered from it. */
    void throwIfFailed() throws RocksDBException {
        try (WriteBatch empty = new WriteBatch()) {
            tryWrite(empty);
        }
    }

    private boolean tryWrite(WriteBatch batch) throws RocksDBException {
        try {
            db.write(notWaiting, batch);
            return true;
        } catch (RocksDBException e) {
            if (Failures.hasCode(e, Status.Code.Incomplete)) {
                return false;
            }
            throw e;
        }
    }
}
