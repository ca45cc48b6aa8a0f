package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** An open RocksDB, whose column families are identified by number. Only an open {@link Scope} may read or write it. */
final class Database {
    static final int DEFAULT_FAMILY = 0;

    private final Path directory;
    private final Resources resources = new Resources();

    /** The declared families. {@link #handles} continues with those that only another version declares. */
    private final List<String> familyNames;

    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final RocksDB db;
    private final WriteOptions withoutWal;
    private final Flusher flusher;

    // Guarded by this.
    private final Set<PinnedRead> reads = new HashSet<>();
    private @Nullable Transaction transaction;
    private boolean isClosed;

    Database(Path directory, List<String> families, BiConsumer<String, Options> tuning) {
        this.directory = directory;
        this.familyNames = Stream.concat(Stream.of("default"), families.stream())
                .distinct()
                .toList();
        try {
            Options main = resources.add(DefaultOptions.create());
            tuning.accept("default", main);
            long memtableBytes = main.writeBufferSize();
            List<ColumnFamilyDescriptor> descriptors = describeFamilies(main, tuning);
            withoutWal = resources.add(new WriteOptions().setDisableWAL(true));
            db = resources.add(
                    RocksDB.open(resources.add(new DBOptions(main)), directory.toString(), descriptors, handles));
            flusher = new Flusher(db, handles, memtableBytes, MemtableBudget.PROCESS);
        } catch (RocksDBException e) {
            resources.close();
            throw failure(e);
        } catch (RuntimeException e) {
            resources.close();
            throw e;
        }
    }

    private List<ColumnFamilyDescriptor> describeFamilies(Options main, BiConsumer<String, Options> tuning)
            throws RocksDBException {
        Set<String> names = new LinkedHashSet<>(familyNames);
        if (Files.exists(directory.resolve("CURRENT"))) {
            RocksDB.listColumnFamilies(main, directory.toString()).forEach(name -> names.add(new String(name, UTF_8)));
        }
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (String name : names) {
            Options options = main;
            if (!descriptors.isEmpty()) {
                options = resources.add(DefaultOptions.create());
                tuning.accept(name, options);
            }
            DefaultOptions.enforce(options);
            descriptors.add(
                    new ColumnFamilyDescriptor(name.getBytes(UTF_8), resources.add(new ColumnFamilyOptions(options))));
        }
        return descriptors;
    }

    List<String> familyNames() {
        return familyNames;
    }

    int family(String name) {
        int family = familyNames.indexOf(name);
        if (family < 0) {
            throw new IllegalArgumentException("The column family '" + name + "' is not one of " + familyNames
                    + ". Pass its name to the constructor of RocksStateMachine.");
        }
        return family;
    }

    byte @Nullable [] get(int family, byte[] key) throws RocksDBException {
        return db.get(handles.get(family), key);
    }

    byte @Nullable [] get(int family, ReadOptions options, byte[] key) throws RocksDBException {
        return db.get(handles.get(family), options, key);
    }

    RocksIterator iterator(int family, ReadOptions options) {
        return db.newIterator(handles.get(family), options);
    }

    Snapshot pin() {
        return db.getSnapshot();
    }

    void unpin(Snapshot snapshot) {
        db.releaseSnapshot(snapshot);
    }

    /** Moves writes to the memtables. */
    void drain(WriteSet writes) throws RocksDBException {
        if (writes.isEmpty()) {
            return;
        }
        long bytes = writes.bytes();
        try (WriteBatch batch = new WriteBatch(Math.toIntExact(bytes))) {
            for (Map.Entry<WriteSet.Key, byte[]> write : writes.values().entrySet()) {
                WriteSet.Key key = write.getKey();
                if (write.getValue() == WriteSet.DELETED) {
                    batch.delete(handles.get(key.family), key.bytes);
                } else {
                    batch.put(handles.get(key.family), key.bytes, write.getValue());
                }
            }
            db.write(withoutWal, batch);
        }
        writes.clear();
        flusher.onWritten(bytes);
    }

    Callable<Set<Path>> checkpoint(Path target) throws IOException {
        checkOpen();
        try {
            return flusher.checkpoint(directory, target);
        } catch (RocksDBException e) {
            throw new IOException(describe(e), e);
        }
    }

    UncheckedIOException failure(RocksDBException cause) {
        return new UncheckedIOException(describe(cause), new IOException(cause));
    }

    private String describe(RocksDBException cause) {
        return "RocksDB failed in " + directory + ": " + cause.getMessage();
    }

    synchronized void begin(Transaction next) {
        checkOpen();
        if (transaction != null) {
            throw new IllegalStateException("The database is in use by a command or inspect()."
                    + " In a command or query, use only the batch or reader that it receives.");
        }
        transaction = next;
    }

    synchronized void end() {
        transaction = null;
    }

    synchronized void register(PinnedRead read) {
        checkOpen();
        reads.add(read);
    }

    synchronized void unregister(PinnedRead read) {
        reads.remove(read);
    }

    private synchronized void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("The state machine in " + directory + " is closed.");
        }
    }

    void close() {
        List<Scope> open;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            open = new ArrayList<>(reads);
            if (transaction != null) {
                open.add(transaction);
            }
        }
        try {
            open.forEach(Scope::close);
        } finally {
            flusher.close();
            resources.close();
        }
    }
}
