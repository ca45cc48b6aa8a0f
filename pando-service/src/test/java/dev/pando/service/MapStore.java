package dev.pando.service;

import dev.pando.Codec;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.json.JsonCodec;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.StoreProvider;
import dev.pando.service.support.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/** A transactional store of counters, whose changes are its whole new state. Special keys make it fail. */
final class MapStore implements EffectStore<Map<String, Long>, Map<String, Long>>, Records {
    static final String FAILS_TO_APPLY = "fails to apply";
    static final String FAILS_TO_ROLL_BACK = "fails to roll back";
    private static final String VERSION = "version";
    private static final Codec<Data> JSON = JsonCodec.of(Data.class);

    private final List<Update<Map<String, Long>>> migrations;
    private final TreeMap<String, byte[]> records;
    private Map<String, Long> applied;
    private Map<String, Long> evaluated;
    long progress;

    record Data(Map<String, Long> counters, Map<String, byte[]> records) {}

    /** The migrations have the versions 1, 2 and so on. */
    record Declared(List<Update<Map<String, Long>>> migrations)
            implements TransactionalStore<Map<String, Long>, Map<String, Long>>,
                    StoreProvider<Map<String, Long>, Map<String, Long>> {
        @Override
        public Object provider() {
            return this;
        }

        @Override
        public int lastMigration() {
            return migrations.size();
        }

        @Override
        public MapStore open(MachineContext context) {
            Path file = context.directory().resolve("data");
            return Files.exists(file)
                    ? new MapStore(migrations, JSON.decode(Unchecked.call(() -> Files.readAllBytes(file))))
                    : empty();
        }

        MapStore empty() {
            return new MapStore(migrations, new Data(Map.of(), Map.of()));
        }
    }

    private MapStore(List<Update<Map<String, Long>>> migrations, Data data) {
        this.migrations = migrations;
        this.records = new TreeMap<>(data.records());
        this.applied = data.counters();
        this.evaluated = applied;
    }

    Map<String, Long> counters() {
        return evaluated;
    }

    @Override
    public byte[] evaluate(Attempt attempt, Update<Map<String, Long>> handler) throws Exception {
        Map<String, Long> copy = new TreeMap<>(evaluated);
        handler.run(copy);
        byte[] changes = copy.equals(evaluated) ? new byte[0] : JSON.encode(new Data(copy, Map.of()));
        attempt.checkLimits(changes.length);
        evaluated = copy;
        return changes;
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<Map<String, Long>, T> lookup) throws Exception {
        return lookup.run(evaluated);
    }

    @Override
    public int migratedVersion() {
        return applied.getOrDefault(VERSION, 0L).intValue();
    }

    @Override
    public OptionalInt nextMigration() {
        return IntStream.rangeClosed(migratedVersion() + 1, migrations.size()).findFirst();
    }

    @Override
    public byte[] evaluateMigration(Attempt attempt, int targetVersion) throws Exception {
        return evaluate(attempt, counters -> {
            migrations.get(migratedVersion()).run(counters);
            counters.merge(VERSION, 1L, Long::sum);
        });
    }

    @Override
    public void rollBack() {
        failIfMarked(evaluated, FAILS_TO_ROLL_BACK);
        evaluated = applied;
    }

    @Override
    public void apply(byte[] changes, long dateMs) {
        applied = JSON.decode(changes).counters();
        evaluated = applied;
        failIfMarked(applied, FAILS_TO_APPLY);
    }

    private static void failIfMarked(Map<String, Long> counters, String key) {
        if (counters.containsKey(key)) {
            throw new IllegalStateException("The store " + key + ".");
        }
    }

    @Override
    public Records records() {
        return this;
    }

    @Override
    public byte[] read(String name) {
        return records.get(name);
    }

    @Override
    public List<String> list(String from, int limit) {
        return records.tailMap(from).keySet().stream().limit(limit).toList();
    }

    @Override
    public void write(Map<String, byte[]> written, List<String> deleted) {
        records.putAll(written);
        deleted.forEach(records::remove);
    }

    @Override
    public void endBatch() {}

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<Map<String, Long>, T> query) {
        Map<String, Long> pinned = evaluated;
        return () -> Unchecked.call(() -> query.run(pinned));
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        Files.write(empty.resolve("data"), JSON.encode(new Data(applied, records)));
        return Set::of;
    }

    @Override
    public void close() {}

    @Override
    public long progress() {
        return progress;
    }
}
