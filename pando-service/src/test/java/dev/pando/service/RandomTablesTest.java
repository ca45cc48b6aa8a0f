package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ConcurrentQueryable;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares both stores with a {@link TreeMap}, through failed handlers, discarded batches, checkpoints and restarts.
 */
@Tag("extended")
final class RandomTablesTest {
    record Key(String customer, int number) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return Comparator.comparing(Key::customer)
                    .thenComparing(Key::number)
                    .compare(this, other);
        }
    }

    record Value(int count, String note) {}

    private static final Table<Key, Value> ROWS = Table.of("rows", Key.class, Value.class);

    /** Their names surround that of {@link #ROWS}, whose scans must never reach their rows. */
    private static final Table<Key, Value> BELOW = Table.of("row", Key.class, Value.class);

    private static final Table<Key, Value> ABOVE = Table.of("rows2", Key.class, Value.class);
    private static final List<String> CUSTOMERS = List.of("", "an", "ann", "anna", "b\0b");
    private static final int BATCHES = 120;

    enum Place {
        HEAP,
        ROCKS_DB,
        MOVING
    }

    @TempDir
    Path dir;

    private Random random;
    private OpenTables tables;

    /** The rows as the next handler must see them. */
    private NavigableMap<Key, Value> model = new TreeMap<>();

    static Stream<Arguments> cases() {
        return Arrays.stream(Sweep.seeds(40, 2))
                .boxed()
                .flatMap(seed -> Stream.of(Place.values()).map(place -> Arguments.of(place, seed)));
    }

    private static Tables declared(Place place, int batch) {
        boolean isOnHeap = place == Place.HEAP || (place == Place.MOVING && batch < BATCHES / 2);
        return isOnHeap ? Tables.onHeap(ROWS, BELOW, ABOVE) : Tables.inRocksDb(ROWS, BELOW, ABOVE);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void storeMatchesATreeMap(Place place, int seed) throws Exception {
        random = new Random(seed);
        try (OpenTables opened = new OpenTables(dir, declared(place, 0))) {
            tables = opened;
            tables.run(tx ->
                    List.of(BELOW, ABOVE).forEach(table -> tx.put(table, new Key("ann", 0), new Value(0, ""))));
            for (int batch = 0; batch < BATCHES; batch++) {
                if (batch % 20 == 0) {
                    restartFromEarlierCheckpoint(declared(place, batch));
                } else {
                    queryBesideBatch();
                }
            }
            assertThat(tables.<Map<Key, Value>>read(tx -> tx.scan(ROWS).toMap()))
                    .containsExactlyEntriesOf(model);
        }
    }

    /** A batch that is applied while the checkpoint is written must not be in it. */
    private void restartFromEarlierCheckpoint(Tables next) throws Exception {
        NavigableMap<Key, Value> atCheckpoint = new TreeMap<>(model);
        Path checkpoint = Files.createTempDirectory(dir, "checkpoint");
        Callable<Set<Path>> writing = tables.store.checkpoint(checkpoint);
        runBatch();
        writing.call();
        tables.restartFrom(checkpoint, next);
        model = atCheckpoint;
    }

    private void queryBesideBatch() throws Exception {
        NavigableMap<Key, Value> atBegin = new TreeMap<>(model);
        try (ConcurrentQueryable.Read<Boolean> query = tables.store.beginRead(tx -> checkScan(tx, atBegin))) {
            runBatch();
            assertThat(query.run()).isTrue();
        }
    }

    private void runBatch() throws Exception {
        NavigableMap<Key, Value> applied = new TreeMap<>(model);
        for (int left = random.nextInt(5); left > 0; left--) {
            if (random.nextInt(4) == 0) {
                runFailingHandler();
            } else {
                tables.evaluate(tx -> handle(tx, model));
            }
            tables.store.inspect(tables, tx -> checkScan(tx, model));
        }
        if (random.nextInt(8) == 0) {
            tables.discard();
            model = applied;
        } else {
            tables.commit();
        }
    }

    private void runFailingHandler() {
        IOException failure = new IOException("The handler has a bug.");
        assertThatThrownBy(() -> tables.evaluate(tx -> {
                    handle(tx, new TreeMap<>(model));
                    throw failure;
                }))
                .isSameAs(failure);
    }

    private void handle(Transaction tx, NavigableMap<Key, Value> expected) {
        for (int left = random.nextInt(20); left > 0; left--) {
            Key key = randomKey();
            Value value = new Value(random.nextInt(3), "x".repeat(random.nextInt(3) * 60));
            switch (random.nextInt(12)) {
                case 0, 1 -> assertThat(tx.remove(ROWS, key)).isEqualTo(expected.remove(key) != null);
                case 2 -> assertThat(tx.get(ROWS, key)).isEqualTo(Optional.ofNullable(expected.get(key)));
                case 3 -> checkScan(tx, expected);
                case 4 -> moveWhileScanning(tx, expected, key);
                case 5, 6 -> {
                    Value updated = incremented(expected.getOrDefault(key, value));
                    expected.put(key, updated);
                    assertThat(tx.update(ROWS, key, value, RandomTablesTest::incremented))
                            .isEqualTo(updated);
                }
                default -> {
                    tx.put(ROWS, key, value);
                    expected.put(key, value);
                }
            }
        }
    }

    private static Value incremented(Value value) {
        return new Value(value.count() + 1, value.note());
    }

    private void moveWhileScanning(Transaction tx, NavigableMap<Key, Value> expected, Key from) {
        List<Key> before = expected.tailMap(from).keySet().stream().limit(5).toList();
        List<Key> seen = new ArrayList<>();
        for (Map.Entry<Key, Value> row : tx.scan(ROWS).from(from).limit(5)) {
            Key next = new Key(row.getKey().customer(), row.getKey().number() + 1);
            seen.add(row.getKey());
            tx.remove(ROWS, row.getKey());
            tx.put(ROWS, next, row.getValue());
            expected.remove(row.getKey());
            expected.put(next, row.getValue());
        }
        assertThat(seen).isEqualTo(before);
    }

    private Key randomKey() {
        return new Key(CUSTOMERS.get(random.nextInt(CUSTOMERS.size())), random.nextInt(-40, 40));
    }

    private record Narrowing(Scan<Key, Value> scan, Predicate<Key> isKept) {}

    private boolean checkScan(ReadTransaction tx, NavigableMap<Key, Value> expected) {
        Scan<Key, Value> scan = tx.scan(ROWS);
        boolean isDescending = random.nextBoolean();
        List<Map.Entry<Key, Value>> rows = new ArrayList<>(expected.entrySet());
        for (int left = random.nextInt(3); left > 0; left--) {
            Key bound = randomKey();
            String customer = bound.customer();
            List<Narrowing> narrowings = List.of(
                    new Narrowing(scan.from(bound), key -> key.compareTo(bound) >= 0),
                    new Narrowing(scan.after(bound), key -> key.compareTo(bound) > 0),
                    new Narrowing(scan.through(bound), key -> key.compareTo(bound) <= 0),
                    new Narrowing(scan.before(customer, bound.number()), key -> key.compareTo(bound) < 0),
                    new Narrowing(scan.before(bound), key -> key.compareTo(bound) < 0),
                    new Narrowing(scan.from(customer), key -> key.customer().compareTo(customer) >= 0),
                    new Narrowing(scan.after(customer), key -> key.customer().compareTo(customer) > 0),
                    new Narrowing(scan.through(customer), key -> key.customer().compareTo(customer) <= 0),
                    new Narrowing(scan.prefix(customer), key -> key.customer().equals(customer)),
                    new Narrowing(scan.continueAfter(Optional.empty()), key -> true),
                    new Narrowing(
                            scan.continueAfter(Optional.of(bound)),
                            key -> isDescending ? key.compareTo(bound) < 0 : key.compareTo(bound) > 0));
            Narrowing chosen = narrowings.get(random.nextInt(narrowings.size()));
            scan = chosen.scan;
            rows.removeIf(row -> !chosen.isKept.test(row.getKey()));
        }
        if (isDescending) {
            scan = scan.descending();
            Collections.reverse(rows);
        }
        int limit = random.nextBoolean() ? random.nextInt(10) : Integer.MAX_VALUE;
        assertThat(scan.limit(limit).stream().toList())
                .isEqualTo(rows.stream().limit(limit).toList());
        assertThat(scan.first()).isEqualTo(rows.stream().findFirst());
        assertThat(scan.count()).isEqualTo(rows.size());
        return true;
    }
}
