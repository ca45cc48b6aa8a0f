package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.key;
import static dev.pando.rocksdb.Scripted.text;
import static dev.pando.rocksdb.Scripted.texts;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactionStyle;
import org.rocksdb.Options;

/**
 * Applies large random commands both to RocksDB and to a sorted map, the model, and compares all reads. The commands
 * delete enough keys to cause range tombstones and {@link Gaps}. Each seed also selects another tuning.
 */
@Tag("slow")
final class RocksModelTest {
    private static final int KEYS = 3000;
    private static final int ROUNDS = 100;
    private static final int STEPS_PER_COMMAND = 5;
    private static final int SHORT_RANGE_KEYS = 3;
    private static final int LONG_RANGE_KEYS = 900;
    private static final String ABOVE_ALL_KEYS = "z";

    @TempDir
    Path dir;

    private NavigableMap<String, String> model = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void resultsMatchWithAnyTuningAndOnOlderVersions(int seed) throws Exception {
        Random random = new Random(seed);
        List<Consumer<Options>> tunings = List.of(
                options -> {},
                options -> options.setWriteBufferSize(200_000).setEnableBlobFiles(true),
                options -> options.setWriteBufferSize(400_000)
                        .useFixedLengthPrefixExtractor(5)
                        .setMemtablePrefixBloomSizeRatio(0.1),
                options -> options.setWriteBufferSize(400_000)
                        .optimizeForPointLookup(1)
                        .setCompactionStyle(CompactionStyle.UNIVERSAL)
                        .setTtl(1));
        try (Scripted machine =
                new Scripted(dir, (family, options) -> tunings.get(seed).accept(options), "f")) {
            for (int round = 0; round < ROUNDS; round++) {
                NavigableMap<String, String> before = new TreeMap<>(model);
                try (var read = machine.beginRead(reader -> beginScan(random, reader.family("f"), before))) {
                    runCommand(random, machine);
                    runCommand(random, machine);
                    // The query runs only now, but must see the state from before the commands.
                    Runnable scanCheck = (Runnable) read.run();
                    scanCheck.run();
                }
            }
        }
    }

    private void runCommand(Random random, Scripted machine) {
        NavigableMap<String, String> before = new TreeMap<>(model);
        Consumer<RocksBatch> command = batch -> {
            List<Runnable> scanChecks = new ArrayList<>();
            for (int i = 0; i < STEPS_PER_COMMAND; i++) {
                step(random, batch.family("f"), scanChecks);
            }
            scanChecks.forEach(Runnable::run);
        };
        boolean isRejected = random.nextInt(4) == 0;
        if (isRejected) {
            machine.rejectAfter(command);
            model = before;
        } else {
            machine.run(command);
        }
    }

    /** Performs one random operation. A scan is only opened, and is checked after the command's later writes. */
    private void step(Random random, RocksBatch batch, List<Runnable> scanChecks) {
        int from = random.nextInt(KEYS);
        boolean isShort = random.nextBoolean();
        int to = from + 1 + random.nextInt(isShort ? SHORT_RANGE_KEYS : LONG_RANGE_KEYS);
        int choice = random.nextInt(10);
        switch (choice) {
            case 0, 1, 2 -> {
                for (int i = from; i < to; i++) {
                    batch.put(key(i), key(from));
                    model.put(text(key(i)), text(key(from)));
                }
            }
            case 3, 4 -> {
                batch.deleteRange(key(from), key(to));
                model.subMap(text(key(from)), text(key(to))).clear();
            }
            case 5 -> {
                IntStream.range(from, to).forEach(i -> batch.delete(key(i)));
                model.subMap(text(key(from)), text(key(to))).clear();
            }
            case 6 -> {
                boolean dropsFamily = random.nextInt(30) == 0;
                if (dropsFamily) {
                    batch.dropFamily("f");
                    model.clear();
                }
                assertMultiGetMatches(batch, from, to);
            }
            default -> scanChecks.add(beginScan(random, batch, model));
        }
    }

    private void assertMultiGetMatches(RocksReader reader, int from, int to) {
        List<byte[]> keys = IntStream.range(from, to).mapToObj(Scripted::key).toList();
        List<String> expected = keys.stream().map(key -> model.get(text(key))).toList();
        List<String> actual = reader.multiGet(keys).stream().map(Scripted::text).toList();
        assertThat(actual).isEqualTo(expected);
    }

    /** Opens a scan of a random range. Returns the task that reads the scan and checks its result. */
    private static Runnable beginScan(Random random, RocksReader reader, NavigableMap<String, String> model) {
        int start = random.nextInt(KEYS);
        boolean startsAtFirstKey = random.nextBoolean();
        boolean endsAtLastKey = random.nextBoolean();
        byte[] from = startsAtFirstKey ? null : key(start);
        byte[] to = null;
        if (!endsAtLastKey) {
            to = key(start + random.nextInt(KEYS));
        }
        String modelFrom = startsAtFirstKey ? "" : text(from);
        String modelTo = endsAtLastKey ? ABOVE_ALL_KEYS : text(to);
        var range = model.subMap(modelFrom, /* fromInclusive= */ true, modelTo, /* toInclusive= */ false);
        boolean isAscending = random.nextBoolean();
        var ordered = isAscending ? range : range.descendingMap();
        List<String> expected =
                ordered.entrySet().stream().map(Object::toString).toList();
        var scan = isAscending ? reader.scan(from, to) : reader.scanDescending(from, to);
        return () -> assertThat(texts(scan)).isEqualTo(expected);
    }
}
