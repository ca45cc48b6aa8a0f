package dev.pando.service;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.StoreMetrics;
import dev.pando.rocksdb.RocksBatch;
import dev.pando.rocksdb.RocksReader;
import dev.pando.rocksdb.RocksStateMachine;
import dev.pando.service.rocks.RocksWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;

/**
 * Keeps a service's state in RocksDB, as in {@code service.onStore(RocksStore::new)}. The application must depend on
 * {@code pando-rocksdb}. The column family {@code pando-service} is reserved for the request keys.
 *
 * @apiNote Application API.
 */
@SuppressWarnings("exports") // only applications that have pando-rocksdb use this class
public final class RocksStore implements Store<RocksBatch, RocksReader> {
    private static final String RECORDS = "pando-service";

    private final RocksWork database;

    /** @param families the column families besides {@code "default"}; missing ones are created */
    public RocksStore(MachineContext context, String... families) {
        this(context, (family, options) -> {}, families);
    }

    /** @param tuning adjusts the options of each column family, as for a {@link RocksStateMachine} */
    public RocksStore(MachineContext context, BiConsumer<String, Options> tuning, String... families) {
        String[] all = Stream.concat(Stream.of(families), Stream.of(RECORDS)).toArray(String[]::new);
        this.database = new RocksWork(context, tuning, all);
    }

    @Override
    public <T> T update(CommandContext context, Work<RocksBatch, T> work) {
        return database.write(work);
    }

    @Override
    public <T> T inspect(Work<RocksReader, T> work) {
        return database.readNow(work);
    }

    @Override
    @SuppressWarnings("unchecked") // the read returns the result of the work
    public <T> ConcurrentQueryable.Read<T> beginRead(Work<RocksReader, T> work) {
        return (ConcurrentQueryable.Read<T>) database.beginRead(work);
    }

    @Override
    public byte @Nullable [] readRecord(String name) {
        byte[] key = name.getBytes(US_ASCII);
        return inspect(reader -> Optional.ofNullable(reader.family(RECORDS).get(key)))
                .orElse(null);
    }

    @Override
    public List<String> listRecords(String from, int limit) {
        return inspect(reader -> reader.family(RECORDS)
                .scan(from.getBytes(US_ASCII), null)
                .limit(limit)
                .map(entry -> new String(entry.getKey(), US_ASCII))
                .toList());
    }

    @Override
    public void writeRecords(Map<String, byte[]> written, List<String> deleted) {
        database.write(batch -> {
            RocksBatch records = batch.family(RECORDS);
            written.forEach((name, value) -> records.put(name.getBytes(US_ASCII), value));
            deleted.forEach(name -> records.delete(name.getBytes(US_ASCII)));
            return true;
        });
    }

    @Override
    public void endBatch() {
        database.endBatch();
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        return database.checkpoint(empty);
    }

    @Override
    public Optional<Boolean> hasInitialState() {
        return database.hasInitialState();
    }

    @Override
    public Optional<Boolean> mayInterruptQueries() {
        return database.mayInterruptQueries();
    }

    @Override
    public Optional<String> writeStall() {
        return database.writeStall();
    }

    @Override
    public Optional<StoreMetrics> storeMetrics() {
        return database.storeMetrics();
    }

    @Override
    public void close() {
        database.close();
    }
}
