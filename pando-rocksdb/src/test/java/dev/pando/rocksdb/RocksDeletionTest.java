package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.bytes;
import static dev.pando.rocksdb.Scripted.key;
import static dev.pando.rocksdb.Scripted.putKeys;
import static dev.pando.rocksdb.Scripted.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

final class RocksDeletionTest {
    @TempDir
    Path dir;

    @Test
    void rejectionUndoesMoreKeysThanTheHeapHolds() {
        try (Scripted machine = new Scripted(dir)) {
            machine.run(batch -> putKeys(batch, 0, 500));
            List<String> before = machine.contents();
            machine.rejectAfter(batch -> {
                batch.deletePrefix(bytes("1"));
                IntStream.range(0, 400).forEach(i -> batch.put(Arrays.copyOf(key(i), 10_000), key(i)));
                assertThat(dir.resolve("PANDO-UNDO")).isNotEmptyFile();
            });
            assertThat(machine.contents()).isEqualTo(before);
            assertThat(dir.resolve("PANDO-UNDO")).doesNotExist();
        }
    }

    @Test
    void manyOpenScansKeepTheirVersionsAndPositions() {
        try (Scripted machine = new Scripted(dir)) {
            machine.put("a", "");
            machine.run(batch -> {
                List<Iterator<Map.Entry<byte[], byte[]>>> scans = new ArrayList<>();
                for (int i = 0; i < 200; i++) {
                    batch.put(bytes("b"), key(i));
                    scans.add(batch.scan(null, null).iterator());
                    scans.get(i).next().getKey()[0] = 'z';
                }
                for (int i = 0; i < 200; i++) {
                    assertThat(scans.get(i).next().getValue()).isEqualTo(key(i));
                }
            });
        }
    }

    @Test
    void droppedFamilyLosesItsFilesButNotItsEarlierQueriesAndCheckpoints() throws Exception {
        try (Scripted machine = new Scripted(dir.resolve("live"), "f")) {
            machine.run(batch -> putKeys(batch.family("f"), 0, 500));
            machine.rejectAfter(batch -> batch.dropFamily("f"));
            Callable<Set<Path>> earlier = machine.checkpoint(Files.createDirectory(dir.resolve("earlier")));
            try (var read = machine.beginRead(reader -> all(reader.family("f")).size())) {
                machine.run(batch -> batch.dropFamily("f"));
                assertThat(earlier.call()).hasSize(1);
                assertThat(machine.checkpointTo(dir.resolve("later"))).isEmpty();
                assertThat(read.run()).isEqualTo(500);
            }
            assertThat(dir.resolve("live")).isDirectoryNotContaining("glob:**.sst");
            machine.run(batch -> batch.family("f").put(bytes("a"), bytes("1")));
            assertThat(machine.read(reader -> all(reader.family("f")))).isEqualTo(List.of("a=1"));
        }
        try (Scripted undeclared = new Scripted(dir.resolve("earlier"));
                Options options = new Options()) {
            assertThat(undeclared.hasInitialState()).contains(true);
            undeclared.run(batch -> batch.dropFamily("f"));
            undeclared.run(batch -> batch.dropFamily("f"));
            assertThat(undeclared.hasInitialState()).contains(false);
            undeclared.checkpointTo(dir.resolve("last"));
            assertThat(RocksDB.listColumnFamilies(options, dir.resolve("last").toString()))
                    .hasSize(1);
            assertThatThrownBy(() -> undeclared.run(batch -> batch.dropFamily("default")))
                    .hasMessageContaining("deleteRange(null, null)");
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"queue", "stack", "priorities", "ranges", "queried"})
    void findingTheHeadTakesNoMoreStepsAsTombstonesAccumulate(String kind) throws Exception {
        try (Scripted machine = new Scripted(dir.resolve("db"));
                RocksDB counters = RocksDB.open(dir.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT); // for all databases that this thread uses
            long[] steps = new long[10];
            for (int round = 0; round < 200; round++) {
                counters.getPerfContext().reset();
                addAndRemove(machine, kind, round * 300);
                steps[round / 20] += counters.getPerfContext().getNextOnMemtableCount();
                steps[round / 20] += counters.getPerfContext().getPrevOnMemtableCount();
            }
            // Where flushes remove the tombstones, the steps rise and fall.
            long lowestLately = Arrays.stream(steps, kind.equals("ranges") ? 5 : 9, 10)
                    .min()
                    .orElseThrow();
            assertThat(lowestLately).isPositive().isLessThan(2 * (steps[0] + steps[1]));
        }
    }

    private static void addAndRemove(Scripted machine, String kind, int first) throws Exception {
        if (kind.equals("ranges")) {
            machine.run(batch -> putKeys(batch, first, first + 300));
            machine.run(batch -> batch.deleteRange(head(batch.scan(null, null)), key(first + 300)));
            return;
        }
        if (kind.equals("queried")) {
            try (var read = machine.beginRead(Scripted::all)) {
                machine.run(batch -> putKeys(batch, first, first + 100));
                machine.endBatch();
                machine.run(batch -> IntStream.range(first, first + 100).forEach(i -> batch.delete(key(i))));
                assertThat(read.run()).isEqualTo(List.of());
            }
            return;
        }
        for (int i = first; i < first + 24; i++) {
            machine.put((kind.equals("priorities") ? i % 3 : 0) + text(key(i)), "");
        }
        for (int i = 0; i < 24; i++) {
            machine.run(batch -> batch.delete(
                    head(kind.equals("stack") ? batch.scanDescending(null, null) : batch.scan(null, null))));
        }
        machine.run(batch -> assertThat(batch.scanDescending(null, null)).isEmpty());
    }

    private static byte[] head(Stream<Map.Entry<byte[], byte[]>> entries) {
        return entries.findFirst().orElseThrow().getKey();
    }
}
