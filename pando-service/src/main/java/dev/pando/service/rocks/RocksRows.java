package dev.pando.service.rocks;

import dev.pando.ConcurrentQueryable;
import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.StoreMetrics;
import dev.pando.rocksdb.RocksReader;
import dev.pando.service.RocksStore;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.RowStore;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TablesFile;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.StoreRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps tables in the default column family of a {@link RocksStore}. */
public final class RocksRows implements RowStore {
    private final RocksStore store;
    private final Records records;

    /** What RocksDB has thrown during {@link #inspect}; null while it has worked. */
    private @Nullable UncheckedIOException failure;

    private RocksRows(RocksStore store) {
        this.store = store;
        this.records = new StoreRecords(store);
    }

    /** Opens a directory that is empty, or has a checkpoint of tables in RocksDB or on the heap. */
    public static RowStore open(MachineContext context) {
        if (!TablesFile.isIn(context.directory())) {
            requireRocksDbOrEmpty(context.directory());
            return new RocksRows(new RocksStore(context));
        }
        RocksRows rows = new RocksRows(new RocksStore(new Conversion(context)));
        TablesFile.load(context.directory(), rows);
        return rows;
    }

    /** RocksDB would create an empty database beside another store's files, and the next snapshot would lack them. */
    private static void requireRocksDbOrEmpty(Path directory) {
        List<String> names = TablesFile.namesIn(directory);
        boolean isRocksDb = names.stream().anyMatch(name -> name.equals("CURRENT") || name.startsWith("MANIFEST-"));
        if (!names.isEmpty() && !isRocksDb) {
            throw new IllegalStateException("The service's checkpoint does not come from tables. It has the files "
                    + names + ". Run the service with the kind of store that it was created with.");
        }
    }

    /** Lets RocksDB be written while the checkpoint is opened, because its rows stay the same. */
    private record Conversion(MachineContext real) implements MachineContext {
        @Override
        public Path directory() {
            return real.directory();
        }

        @Override
        public Optional<String> group() {
            return real.group();
        }

        @Override
        public void reportCorruption(CorruptStoreException corruption) {
            real.reportCorruption(corruption);
        }

        @Override
        public void closeIfFactoryFails(AutoCloseable resource) {
            real.closeIfFactoryFails(resource);
        }
    }

    private record Reader(RocksReader reader) implements Rows {
        @Override
        public byte @Nullable [] get(byte[] key) {
            return reader.get(key);
        }

        @Override
        public Iterator<Row> scan(byte[] from, byte[] to, boolean isDescending) {
            Stream<Map.Entry<byte[], byte[]>> entries =
                    isDescending ? reader.scanDescending(from, to) : reader.scan(from, to);
            return entries.map(entry -> new Row(entry.getKey(), entry.getValue()))
                    .iterator();
        }
    }

    /** RocksDB throws its own failure again after the lookup, which tells it from an exception of the application. */
    @Override
    public <T> T inspect(EffectStore.Lookup<Rows, T> lookup) throws Exception {
        Callable<T> outcome;
        try {
            outcome = store.inspect(reader -> runCatching(lookup, new Reader(reader)));
        } catch (UncheckedIOException e) {
            failure = e;
            throw e;
        }
        return outcome.call();
    }

    /** Returns a task that returns the lookup's result, or throws its exception. */
    private static <T> Callable<T> runCatching(EffectStore.Lookup<Rows, T> lookup, Rows rows) {
        try {
            T result = lookup.run(rows);
            return () -> result;
        } catch (Exception e) {
            return () -> {
                throw e;
            };
        }
    }

    @Override
    public void requireIntact() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void write(List<Row> changes) {
        store.update(RocksWork.NO_CONTEXT, batch -> {
            for (Row change : changes) {
                if (change.isDeletion()) {
                    batch.delete(change.key());
                } else {
                    batch.put(change.key(), change.value());
                }
            }
            return true;
        });
    }

    @Override
    public Records records() {
        return records;
    }

    @Override
    public void endBatch() {
        store.endBatch();
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(EffectStore.Lookup<Rows, T> query) {
        return store.beginRead(reader -> query.run(new Reader(reader)));
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        return store.checkpoint(empty);
    }

    @Override
    public Optional<String> writeStall() {
        return store.writeStall();
    }

    @Override
    public Optional<StoreMetrics> storeMetrics() {
        return store.storeMetrics();
    }

    @Override
    public void close() {
        store.close();
    }
}
