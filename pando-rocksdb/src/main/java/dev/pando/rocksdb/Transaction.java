package dev.pando.rocksdb;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * The scope of a command, on the state machine thread. Closing it without {@link #commit} undoes its writes.
 *
 * <p>Writes normally stay on the heap, and join those of the batch on commit. A command that scans, or writes much,
 * <i>spills</i> them to the database, so a scan is a plain iterator that cannot depend on batch boundaries. Queries and
 * checkpoints begin only between commands, so they never see a part of one.
 */
final class Transaction extends Scope {
    /** The writes of earlier commands. */
    private final WriteSet buffered;

    private final WriteSet writes = new WriteSet();

    /** The keys to reset to their values in {@link #beforeSpill} unless the command commits. */
    private final List<WriteSet.Key> spilled = new ArrayList<>();

    private @Nullable Snapshot beforeSpill;
    private boolean canRollBack = true;

    /** Thrown again on close, because a command that caught a local failure would diverge from other members. */
    private @Nullable RocksDBException failure;

    Transaction(Database database, WriteSet buffered) {
        super(database);
        this.buffered = buffered;
        database.begin(this);
    }

    RocksBatch batch() {
        return new Batch(Database.DEFAULT_FAMILY);
    }

    /** Saves the memory for the spilled keys. */
    void disableRollback() {
        canRollBack = false;
    }

    synchronized void commit() {
        check();
        spilled.clear();
        writes.values().forEach(buffered::put);
        if (buffered.isFull()) {
            writeBuffered();
        }
    }

    synchronized void writeBuffered() {
        check();
        try {
            database.drain(buffered);
        } catch (RocksDBException e) {
            throw database.failure(e);
        }
    }

    @Override
    byte @Nullable [] lookUp(int family, byte[] bytes) throws RocksDBException {
        WriteSet.Key key = new WriteSet.Key(family, bytes);
        byte[] own = writes.get(key);
        byte[] value = own != null ? own : buffered.get(key);
        if (value == null) {
            return database.get(family, bytes);
        }
        return value == WriteSet.DELETED ? null : value.clone();
    }

    @Override
    void prepareScan(ReadOptions options) throws RocksDBException {
        spill();
    }

    private synchronized void write(int family, byte[] key, byte[] value) {
        check();
        writes.put(new WriteSet.Key(family, Objects.requireNonNull(key, "key").clone()), value);
        if (writes.isFull()) {
            try {
                spill();
            } catch (RocksDBException e) {
                throw failed(e);
            }
        }
    }

    private void spill() throws RocksDBException {
        database.drain(buffered);
        if (canRollBack && !writes.isEmpty()) {
            if (beforeSpill == null) {
                beforeSpill = database.pin();
            }
            spilled.addAll(writes.values().keySet());
        }
        database.drain(writes);
    }

    @Override
    UncheckedIOException failed(RocksDBException cause) {
        failure = cause;
        return super.failed(cause);
    }

    @Override
    void release() {
        try {
            if (beforeSpill != null) {
                undoSpills(beforeSpill);
            }
        } catch (RocksDBException e) {
            failure = e;
        } finally {
            database.end();
        }
        if (failure != null) {
            throw database.failure(failure);
        }
    }

    private void undoSpills(Snapshot before) throws RocksDBException {
        try (ReadOptions options = new ReadOptions().setSnapshot(before)) {
            for (WriteSet.Key key : spilled) {
                byte[] old = database.get(key.family, options, key.bytes);
                buffered.put(key, old == null ? WriteSet.DELETED : old);
                if (buffered.isFull()) {
                    database.drain(buffered);
                }
            }
        } finally {
            database.unpin(before);
        }
    }

    private final class Batch extends Reader implements RocksBatch {
        Batch(int family) {
            super(family);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            write(
                    family,
                    key,
                    Objects.requireNonNull(value, "The value is null. Use delete() to remove a key.")
                            .clone());
        }

        @Override
        public void delete(byte[] key) {
            write(family, key, WriteSet.DELETED);
        }

        @Override
        public RocksBatch family(String name) {
            return new Batch(database.family(name));
        }
    }
}
