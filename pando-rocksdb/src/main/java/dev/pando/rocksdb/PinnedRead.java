package dev.pando.rocksdb;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;

/**
 * The {@link Scope} of a query. It holds a RocksDB snapshot and the column families of that moment, so the query sees
 * one state while later commands run. It is created between two commands, and then used on any thread.
 */
final class PinnedRead extends Scope {
    private final Version version;
    private final ReadOptions options;
    private final Families.Handles handles;

    PinnedRead(OpenDatabase database) {
        super(database);
        database.scopes.register(this);
        handles = database.families.acquire();
        version = database.pin();
        options = new ReadOptions().setSnapshot(version.snapshot());
    }

    @Override
    ColumnFamilyHandle handle(int family) {
        return handles.get(family);
    }

    @Override
    ReadOptions readOptions() {
        return options;
    }

    @Override
    Version beginScan() {
        return version;
    }

    @Override
    void check() {
        super.check();
        checkInterrupt();
    }

    @Override
    void release() {
        options.close();
        database.unpin(version);
        database.families.release(handles);
        database.scopes.unregister(this);
    }
}
