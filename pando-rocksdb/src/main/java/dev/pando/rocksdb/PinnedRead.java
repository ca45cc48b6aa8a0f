package dev.pando.rocksdb;

import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/** The scope of a query: a RocksDB snapshot. Created on the state machine thread, and used on any. */
final class PinnedRead extends Scope {
    private final Snapshot snapshot;
    private final ReadOptions options;

    PinnedRead(Database database) {
        super(database);
        database.register(this);
        snapshot = database.pin();
        options = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    byte @Nullable [] lookUp(int family, byte[] key) throws RocksDBException {
        return database.get(family, options, key);
    }

    @Override
    void prepareScan(ReadOptions scan) {
        scan.setSnapshot(snapshot);
    }

    @Override
    void check() {
        super.check();
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("The query was interrupted.");
        }
    }

    @Override
    void release() {
        options.close();
        database.unpin(snapshot);
        database.unregister(this);
    }
}
