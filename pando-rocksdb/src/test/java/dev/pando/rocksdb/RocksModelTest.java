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

/** Compares large random commands with a sorted map. They leave enough tombstones for gaps and range deletions. */
@Tag("slow")
final class RocksModelTest {
    private static final int KEYS = 3000;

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
            for (int round = 0; round < 100; round++) {
                NavigableMap<String, String> before = new TreeMap<>(model);
                try (var read = machine.beginRead(reader -> beginScan(random, reader.family("f"), before))) {
                    runCommand(random, machine);
                    runCommand(random, machine);
                    ((Runnable) read.run()).run();
                }
            }
        }
    }

    private void runCommand(Random random, Scripted machine) {
        NavigableMap<String, String> before = new TreeMap<>(model);
        Consumer<RocksBatch> command = batch -> {
            List<Runnable> scans = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                step(random, batch.family("f"), scans);
            }
            scans.forEach(Runnable::run);
        };
        if (random.nextInt(4) == 0) {
            machine.rejectAfter(command);
            model = before;
        } else {
            machine.run(command);
        }
    }

    private void step(Random random, RocksBatch batch, List<Runnable> scans) {
        int from = random.nextInt(KEYS);
        int to = from + 1 + random.nextInt(random.nextBoolean() ? 3 : 900);
        switch (random.nextInt(10)) {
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
                if (random.nextInt(30) == 0) {
                    batch.dropFamily("f");
                    model.clear();
                }
                List<byte[]> keys =
                        IntStream.range(from, to).mapToObj(Scripted::key).toList();
                assertThat(batch.multiGet(keys).stream().map(Scripted::text).toList())
                        .isEqualTo(
                                keys.stream().map(key -> model.get(text(key))).toList());
            }
            default -> scans.add(beginScan(random, batch, model));
        }
    }

    /** Returns the task that reads the scan and checks its result. */
    private static Runnable beginScan(Random random, RocksReader reader, NavigableMap<String, String> model) {
        int start = random.nextInt(KEYS);
        byte[] from = random.nextBoolean() ? null : key(start);
        byte[] to = random.nextBoolean() ? null : key(start + random.nextInt(KEYS));
        var range = model.subMap(from == null ? "" : text(from), true, to == null ? "z" : text(to), false);
        boolean isAscending = random.nextBoolean();
        var ordered = isAscending ? range : range.descendingMap();
        List<String> expected =
                ordered.entrySet().stream().map(Object::toString).toList();
        var scan = isAscending ? reader.scan(from, to) : reader.scanDescending(from, to);
        return () -> assertThat(texts(scan)).isEqualTo(expected);
    }
}
