package dev.pando.rocksdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * The scope of a command, or of another exclusive use of the database. {@link #finish} undoes its writes unless it has
 * committed.
 *
 * <p>Writes normally stay on the heap, and join those of the batch on commit. A command that scans, or writes much,
 * <i>spills</i> them to the database, so a scan is a plain iterator that cannot depend on batch boundaries. Queries and
 * checkpoints begin only between commands, so they never see a part of one.
 */
final class Transaction extends Scope {
    /** Each get searches the deleted ranges. */
    private static final int MAX_DELETED_RANGES = 16;

    final Thread thread = Thread.currentThread();
    final boolean isCommand;

    /** The writes of earlier commands. */
    private final WriteSet buffered;

    /** The range deletions since the last spill. They take effect before {@link #writes}. */
    private final List<DeletedRange> deletedRanges = new ArrayList<>();

    private final WriteSet writes = new WriteSet();
    private final Set<Integer> droppedFamilies = new TreeSet<>();
    private @Nullable ScanVersions versions;
    private @Nullable UndoLog undoLog;
    private boolean canRollBack = true;

    /** Whether the database or {@link #buffered} holds only some of this command's writes. */
    private boolean isPartial;

    /** Thrown again at the end, because a command that caught a local failure would diverge from other members. */
    private @Nullable RuntimeException failure;

    private record DeletedRange(int family, KeyRange range) {}

    private interface Step {
        void run() throws RocksDBException, IOException;
    }

    Transaction(Database database, WriteSet buffered, boolean isCommand) {
        super(database);
        this.buffered = buffered;
        this.isCommand = isCommand;
        database.scopes.begin(this);
    }

    RocksBatch batch() {
        return new Batch(Families.DEFAULT);
    }

    /** Deletes all keys of all families, and keeps no undo log from now on. */
    void clearPermanently() {
        canRollBack = false;
        database.families.existing().forEach(family -> deleteRange(family, KeyRange.ALL));
    }

    void commit() {
        run(() -> {
            isPartial = true;
            cursors.closeAll();
            writeDeletedRanges();
            for (int family : droppedFamilies) {
                database.dropIfEmpty(family);
            }
            writes.values().forEach(buffered::put);
            isPartial = false;
            if (buffered.isFull()) {
                database.drain(buffered);
            }
        });
    }

    /** Uses the database once it has the writes of all completed commands. */
    <T> T afterBuffered(Access<T> access) {
        return access(() -> {
            database.drain(buffered);
            return access.run();
        });
    }

    /** Closes this scope. A local failure is thrown, so that it replaces any result or rejection. */
    synchronized void finish() {
        try {
            if (isPartial && undoLog != null && failure == null) {
                UndoLog log = undoLog;
                cursors.closeAll();
                run(() -> log.undo(buffered));
                isPartial = false;
            }
        } finally {
            close();
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    void check() {
        super.check();
        if (!thread.equals(Thread.currentThread())) {
            Scopes.checkNotInQuery();
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    void onLocalFailure(RuntimeException cause) {
        failure = cause;
    }

    @Override
    ColumnFamilyHandle handle(int family) {
        return database.families.handle(family);
    }

    @Override
    ReadOptions readOptions() {
        return database.latest;
    }

    @Override
    byte @Nullable [] unwritten(int family, byte[] bytes) {
        WriteSet.Key key = new WriteSet.Key(family, bytes);
        byte[] own = writes.get(key);
        if (own != null) {
            return own;
        }
        for (DeletedRange deleted : deletedRanges) {
            if (deleted.family == family && deleted.range.contains(bytes)) {
                return WriteSet.DELETED;
            }
        }
        return buffered.get(key);
    }

    @Override
    Version beginScan() throws RocksDBException, IOException {
        spill();
        if (versions == null) {
            versions = new ScanVersions(database);
        }
        return versions.acquire();
    }

    @Override
    void endScan(Version version) {
        Objects.requireNonNull(versions).release(version);
    }

    private void run(Step step) {
        access(() -> {
            step.run();
            return true;
        });
    }

    private void write(int family, byte[] key, byte[] value) {
        Objects.requireNonNull(key, "key");
        run(() -> {
            writes.put(new WriteSet.Key(family, key.clone()), value);
            if (writes.isFull()) {
                spill();
            }
        });
    }

    private void deleteRange(int family, KeyRange range) {
        run(() -> {
            writes.removeAll(family, range);
            deletedRanges.add(new DeletedRange(family, range));
            if (deletedRanges.size() > MAX_DELETED_RANGES) {
                spill();
            }
        });
    }

    private synchronized void drop(String name) {
        check();
        database.families.droppable(name).ifPresent(family -> {
            deleteRange(family, KeyRange.ALL);
            droppedFamilies.add(family);
        });
    }

    private void spill() throws RocksDBException, IOException {
        database.drain(buffered);
        if (writes.isEmpty() && deletedRanges.isEmpty()) {
            return;
        }
        if (canRollBack) {
            logForUndo();
        }
        isPartial = true;
        writeDeletedRanges();
        database.drain(writes);
        cursors.closeIfFlushed(database.flushes());
    }

    private void logForUndo() throws IOException {
        if (undoLog == null) {
            undoLog = new UndoLog(database);
        }
        for (DeletedRange deleted : deletedRanges) {
            undoLog.add(deleted.family, deleted.range);
        }
        for (WriteSet.Key key : writes.values().keySet()) {
            undoLog.add(key);
        }
    }

    private void writeDeletedRanges() throws RocksDBException {
        for (DeletedRange deleted : deletedRanges) {
            database.drain(buffered);
            database.deleteRange(deleted.family, deleted.range);
        }
        deletedRanges.clear();
    }

    @Override
    void release() {
        try {
            if (isPartial) {
                database.scopes.markBroken(
                        failure != null ? failure : new IllegalStateException("Its writes could not be undone."));
            }
            if (versions != null) {
                versions.close();
            }
            if (undoLog != null) {
                undoLog.close();
            }
        } catch (IOException e) {
            failure = database.failure(e);
        } finally {
            database.scopes.end();
        }
    }

    private final class Batch extends Reader implements RocksBatch {
        Batch(int family) {
            super(family);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            Objects.requireNonNull(value, "The value is null. Use delete() to remove a key.");
            write(family, key, value.clone());
        }

        @Override
        public void delete(byte[] key) {
            write(family, key, WriteSet.DELETED);
        }

        @Override
        public void deleteRange(byte @Nullable [] from, byte @Nullable [] to) {
            Transaction.this.deleteRange(family, KeyRange.copyOf(from, to));
        }

        @Override
        public void dropFamily(String name) {
            drop(Objects.requireNonNull(name, "name"));
        }

        @Override
        public RocksBatch family(String name) {
            return new Batch(database.families.declared(name));
        }
    }
}
