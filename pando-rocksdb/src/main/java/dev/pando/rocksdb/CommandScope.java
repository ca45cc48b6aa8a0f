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
 * The {@link Scope} of a command, or of another exclusive use of the database. {@link RocksStateMachine} calls {@link
 * #commit} if the command succeeds, and {@link #finish} in any case.
 *
 * <p>A command's writes normally stay on the heap, in {@link #writes}. A commit moves them to {@link #buffered}, which
 * collects the writes of several commands for one RocksDB write. A rejection just discards them.
 *
 * <p>A command that scans, or writes much, <i>spills</i>: it writes both sets to the database early. A scan then needs
 * only a RocksDB iterator, and cannot depend on what this member happened to have buffered. If the command is rejected
 * after a spill, an {@link UndoLog} restores the old values. Queries and checkpoints begin only between commands, so
 * they never see a part of one.
 */
final class CommandScope extends Scope {
    /** More pending range deletions than this cause a spill, because each get searches them. */
    private static final int MAX_DELETED_RANGES = 16;

    final Thread thread = Thread.currentThread();
    final boolean isCommand;

    /** The writes of earlier commands that the database does not have yet. */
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

    /**
     * A failure that only this member has, such as an I/O error. It is thrown again at the end, because a command that
     * caught it would diverge from other members.
     */
    private @Nullable RuntimeException failure;

    private record DeletedRange(int family, KeyRange range) {}

    private interface Step {
        void run() throws RocksDBException, IOException;
    }

    CommandScope(OpenDatabase database, WriteSet buffered, boolean isCommand) {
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

    /**
     * Undoes the writes that were spilled but not committed, and closes this scope. Throws {@link #failure} if there is
     * one, so that it replaces the command's result or rejection.
     */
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
        if (!thread.equals(Thread.currentThread())) { // the application has passed the batch to another thread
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

    /** Deletes a family's keys, which can be undone. The family itself is dropped only on commit. */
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
            CommandScope.this.deleteRange(family, KeyRange.copyOf(from, to));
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
