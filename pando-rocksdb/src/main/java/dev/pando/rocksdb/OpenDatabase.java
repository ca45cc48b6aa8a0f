package dev.pando.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.MachineContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * The open RocksDB of one {@link RocksStateMachine}. This class checks and opens the directory, owns the native
 * objects, and performs reads, writes and checkpoints. An {@code int family} is a column family's number in {@link
 * Families}.
 *
 * <p>Only an open {@link Scope} may read or write, which keeps {@link #close} from freeing objects that are in use.
 * Queries read concurrently, but only one {@link CommandScope} at a time writes.
 */
final class OpenDatabase {
    /** A range with fewer keys is deleted key by key, because each range tombstone in a memtable slows all reads. */
    private static final int MIN_RANGE_TOMBSTONE_KEYS = 256;

    final Path directory;
    final Scopes scopes;
    final Families families;
    final Monitor monitor;

    /** Reads without a snapshot. */
    final ReadOptions latest;

    private final Resources resources = new Resources();
    private final RocksErrors failures;
    private final CheckpointVerifier verifier;
    private final RocksDB db;

    /** The ranges that are known to be empty, by family number. */
    private final List<Gaps> gaps;

    private final Writer writer;
    private final Flusher flusher;

    /** The number of write batches since the database was opened. Only transactions use it. */
    private long versionNumber;

    OpenDatabase(MachineContext context, List<String> otherFamilies, BiConsumer<String, Options> tuning) {
        NativeLibrary.require();
        directory = context.directory();
        scopes = new Scopes(directory);
        failures = new RocksErrors(context);
        List<String> declared = Stream.concat(Stream.of("default"), otherFamilies.stream())
                .distinct()
                .toList();
        boolean isForeign = false;
        try {
            ExistingFiles.checkUnchanged(context);
            Set<String> files = ExistingFiles.list(directory);
            isForeign = ForeignDatabase.isIn(files);
            ExistingFiles.checkBeforeOpen(directory, files);
            verifier = new CheckpointVerifier(directory, files);
            Options main = tune("default", tuning);
            long memtableBytes = main.writeBufferSize(); // read before describeFamilies() overrides it
            List<ColumnFamilyDescriptor> descriptors = describeFamilies(declared, main, tuning);
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            db = open(main, descriptors, handles);
            families = new Families(db, declared, descriptors, handles);
            if (!files.contains(CheckpointVerifier.MARKER)) {
                ForeignDatabase.checkNoMergeOperands(db, families);
            }
            if (isForeign) {
                ForeignDatabase.checkNoWideColumns(db);
            }
            gaps = Stream.generate(Gaps::new).limit(handles.size()).toList();
            latest = resources.add(new ReadOptions());
            monitor = new Monitor(db, families, failures);
            writer = new Writer(db, resources, scopes::isClosed);
            flusher = new Flusher(db, families, writer, memtableBytes, MemtableBudget.PROCESS);
        } catch (RocksDBException | IOException e) {
            resources.close();
            throw failures.of(isForeign ? ForeignDatabase.explain(e) : e);
        } catch (RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private Options tune(String family, BiConsumer<String, Options> tuning) {
        Options options = resources.add(DefaultOptions.create());
        tuning.accept(family, options);
        TuningRules.check(options);
        return options;
    }

    /**
     * Describes the declared families, and then any others in the files, because RocksDB must open them all.
     *
     * @param main the options of the default family, which also configure the database
     */
    private List<ColumnFamilyDescriptor> describeFamilies(
            List<String> declared, Options main, BiConsumer<String, Options> tuning) throws RocksDBException {
        List<byte[]> names = new ArrayList<>();
        declared.forEach(name -> names.add(name.getBytes(UTF_8)));
        if (Files.exists(directory.resolve("CURRENT"))) {
            RocksDB.listColumnFamilies(main, directory.toString()).stream()
                    .filter(name -> !declared.contains(new String(name, UTF_8)))
                    .forEach(names::add);
        }
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (byte[] name : names) {
            Options options = main;
            boolean isDefaultFamily = descriptors.isEmpty();
            if (!isDefaultFamily) {
                options = tune(new String(name, UTF_8), tuning);
            }
            DefaultOptions.enforce(options);
            ColumnFamilyOptions familyOptions = resources.add(new ColumnFamilyOptions(options));
            descriptors.add(new ColumnFamilyDescriptor(name, familyOptions));
        }
        return descriptors;
    }

    /** Opens RocksDB, which adds a handle for each descriptor to {@code handles}. */
    private RocksDB open(Options main, List<ColumnFamilyDescriptor> descriptors, List<ColumnFamilyHandle> handles)
            throws RocksDBException {
        List<AbstractEventListener> listeners = new ArrayList<>(main.listeners());
        AbstractEventListener corruptionListener = resources.add(failures.newListener());
        listeners.add(corruptionListener);
        DBOptions options = resources.add(new DBOptions(main)).setListeners(listeners);
        try {
            return resources.add(RocksDB.open(options, directory.toString(), descriptors, handles));
        } catch (RocksDBException e) {
            if (RocksErrors.hasCode(e, Status.Code.InvalidArgument)
                    || RocksErrors.hasCode(e, Status.Code.NotSupported)) {
                throw ForeignDatabase.unsuitable(directory, e);
            }
            throw e;
        }
    }

    byte @Nullable [] get(ColumnFamilyHandle family, ReadOptions options, byte[] key) throws RocksDBException {
        return db.get(family, options, key);
    }

    List<byte[]> multiGet(ColumnFamilyHandle family, ReadOptions options, List<byte[]> keys) throws RocksDBException {
        return db.multiGetAsList(options, Collections.nCopies(keys.size(), family), keys);
    }

    Cursor cursor(int family, ColumnFamilyHandle handle, Version version, KeyRange range, boolean isAscending) {
        return new Cursor(db, handle, gaps.get(family), version, range, isAscending);
    }

    long versionNumber() {
        return versionNumber;
    }

    long flushes() {
        return flusher.flushes();
    }

    /** Keeps the current state readable until {@link #unpin}. */
    Version pin() {
        return new Version(db.getSnapshot(), versionNumber);
    }

    void unpin(Version version) {
        db.releaseSnapshot(version.snapshot());
    }

    /** Writes a set to RocksDB as one batch, and clears the set. */
    @SuppressWarnings("ReferenceEquality")
    void drain(WriteSet writes) throws RocksDBException {
        if (writes.isEmpty()) {
            return;
        }
        versionNumber++;
        long bytes = writes.bytes();
        try (WriteBatch batch = new WriteBatch(Math.toIntExact(bytes))) {
            for (Map.Entry<WriteSet.Key, byte[]> write : writes.values().entrySet()) {
                WriteSet.Key key = write.getKey();
                if (write.getValue() == WriteSet.DELETED) {
                    batch.delete(families.handle(key.family), key.bytes);
                } else {
                    gaps.get(key.family).onPut(key, versionNumber);
                    batch.put(families.handle(key.family), key.bytes, write.getValue());
                }
            }
            writer.write(batch);
        }
        writes.clear();
        flusher.onWritten(bytes);
    }

    void deleteRange(int family, KeyRange range) throws RocksDBException {
        List<byte[]> keys = firstKeys(family, range, /* isAscending= */ true, MIN_RANGE_TOMBSTONE_KEYS);
        if (keys.size() < MIN_RANGE_TOMBSTONE_KEYS) {
            WriteSet deletions = new WriteSet();
            keys.forEach(key -> deletions.put(new WriteSet.Key(family, key), WriteSet.DELETED));
            drain(deletions);
            return;
        }
        // RocksDB needs an upper bound. Tight bounds also keep tombstones from overlapping, which costs memory.
        byte[] from = keys.get(0);
        byte[] lastKey = firstKeys(family, range, /* isAscending= */ false, 1).get(0);
        writeRangeTombstone(family, from, KeyRange.successor(lastKey));
    }

    private void writeRangeTombstone(int family, byte[] from, byte[] to) throws RocksDBException {
        KeyRange gap = betweenNeighbours(family, from, to);
        versionNumber++;
        try (WriteBatch batch = new WriteBatch()) {
            batch.deleteRange(families.handle(family), from, to);
            writer.write(batch);
        }
        gaps.get(family).onDeleted(gap, versionNumber);
        try (Slice start = new Slice(from);
                Slice limit = new Slice(to)) {
            long coveredEntries =
                    db.getApproximateMemTableStats(families.handle(family), new Range(start, limit)).count;
            flusher.onRangeDeleted(coveredEntries);
        }
    }

    /** Widens a range up to the nearest existing key on each side, without including those keys. */
    private KeyRange betweenNeighbours(int family, byte[] from, byte[] to) throws RocksDBException {
        List<byte[]> below = firstKeys(family, KeyRange.copyOf(null, from), /* isAscending= */ false, 1);
        List<byte[]> above = firstKeys(family, KeyRange.copyOf(to, null), /* isAscending= */ true, 1);
        byte[] widenedFrom = below.isEmpty() ? null : KeyRange.successor(below.get(0));
        byte[] widenedTo = above.isEmpty() ? null : above.get(0);
        return KeyRange.copyOf(widenedFrom, widenedTo);
    }

    /** Drops a family that has no keys, to free its files. That changes no key, so members need not agree on it. */
    void dropIfEmpty(int family) throws RocksDBException {
        if (isEmpty(family)) {
            flusher.drop(family);
        }
    }

    boolean hasKeys() throws RocksDBException {
        for (int family : families.existing()) {
            if (!isEmpty(family)) {
                return true;
            }
        }
        return false;
    }

    private boolean isEmpty(int family) throws RocksDBException {
        return firstKeys(family, KeyRange.ALL, /* isAscending= */ true, 1).isEmpty();
    }

    private List<byte[]> firstKeys(int family, KeyRange range, boolean isAscending, int limit) throws RocksDBException {
        List<byte[]> keys = new ArrayList<>();
        Version version = pin();
        try (Cursor cursor = cursor(family, families.handle(family), version, range, isAscending)) {
            while (keys.size() < limit) {
                Map.Entry<byte[], byte[]> entry = cursor.next();
                if (entry == null) {
                    break;
                }
                keys.add(entry.getKey());
            }
            return keys;
        } finally {
            unpin(version);
        }
    }

    /** Begins a checkpoint of the current state. The returned task completes it, and returns its immutable files. */
    Callable<Set<Path>> checkpoint(Path target) throws RocksDBException {
        Callable<Set<Path>> linking = flusher.checkpoint(directory, target);
        return () -> linkAndVerify(linking, target);
    }

    private Set<Path> linkAndVerify(Callable<Set<Path>> linking, Path target) throws Exception {
        try {
            Set<Path> immutable = linking.call();
            verifier.verify(target);
            return immutable;
        } catch (IOException | RocksDBException e) {
            if (RocksErrors.isCorruption(e)) {
                throw failures.of(e);
            }
            throw new IOException("The checkpoint of RocksDB in " + directory + " failed: " + e, e);
        }
    }

    /** Returns the exception to throw for an error. If the error means corruption, also reports that to Pando. */
    UncheckedIOException failure(Exception cause) {
        return failures.of(LiveFiles.explain(db, directory, cause));
    }

    void close() {
        Scopes.checkNotInQuery();
        scopes.close();
        monitor.close();
        flusher.close();
        synchronized (resources) {
            resources.close();
        }
    }
}
