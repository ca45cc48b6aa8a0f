package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.bytes;
import static dev.pando.rocksdb.Scripted.key;
import static dev.pando.rocksdb.Scripted.putKeys;
import static dev.pando.rocksdb.Scripted.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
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

/** Deleting ranges and column families, undoing that, and scanning past deleted keys. */
@Tag("extended")
final class RocksDeletionTest {
    /** Each round of a workload has this many key numbers of its own, which are enough for a range tombstone. */
    private static final int KEYS_PER_ROUND = 300;

    @TempDir
    Path dir;

    @Test
    void rejectionUndoesMoreKeysThanTheHeapHolds() {
        try (Scripted machine = new Scripted(dir)) {
            machine.run(batch -> putKeys(batch, 0, 500));
            List<String> before = machine.contents();
            machine.rejectAfter(batch -> {
                batch.deletePrefix(bytes("1")); // all keys
                // 4 MB of keys, which make the undo log continue in its file.
                IntStream.range(0, 400).forEach(i -> batch.put(Arrays.copyOf(key(i), 10_000), key(i)));
                assertThat(dir.resolve("PANDO-UNDO")).isNotEmptyFile();
            });
            assertThat(machine.contents()).isEqualTo(before);
            assertThat(dir.resolve("PANDO-UNDO")).doesNotExist();
        }
    }

    @Test
    void manyOpenScansKeepTheirVersionsAndPositions() {
        int scanCount = 200; // more than OpenCursors keeps open
        try (Scripted machine = new Scripted(dir)) {
            machine.put("a", "");
            machine.run(batch -> {
                List<Iterator<Map.Entry<byte[], byte[]>>> scans = new ArrayList<>();
                for (int i = 0; i < scanCount; i++) {
                    batch.put(bytes("b"), key(i));
                    scans.add(batch.scan(null, null).iterator());
                    byte[] firstKey = scans.get(i).next().getKey();
                    firstKey[0] = 'z'; // the caller owns the array, so this must not move the scan
                }
                for (int i = 0; i < scanCount; i++) {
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
            awaitNoTableFiles(dir.resolve("live"));
            machine.run(batch -> batch.family("f").put(bytes("a"), bytes("1")));
            assertThat(machine.read(reader -> all(reader.family("f")))).isEqualTo(List.of("a=1"));
        }
        // A state machine can also drop a family that it does not declare, and dropping it twice is harmless.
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

    /** RocksDB's flush thread may still hold a file after its flush is visible, and then deletes that file later. */
    private static void awaitNoTableFiles(Path directory) throws Exception {
        try (WatchService watch = directory.getFileSystem().newWatchService()) {
            directory.register(watch, StandardWatchEventKinds.ENTRY_DELETE);
            while (hasTableFiles(directory)) {
                WatchKey deletion = watch.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
                assertThat(deletion).as("the deletion of a table file").isNotNull();
                deletion.pollEvents();
                deletion.reset();
            }
        }
    }

    private static boolean hasTableFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.anyMatch(file -> file.toString().endsWith(".sst"));
        }
    }

    /**
     * Each workload adds keys and removes them again, which leaves ever more tombstones. The test counts RocksDB's
     * lookups and iterator steps in each period. Without {@link Gaps}, late periods would take many times the steps of early
     * ones.
     */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"queue", "stack", "priorities", "ranges", "queried"})
    void findingTheHeadTakesNoMoreStepsAsTombstonesAccumulate(String kind) throws Exception {
        try (Scripted machine = new Scripted(dir.resolve("db"));
                RocksDB counters = RocksDB.open(dir.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT); // for all databases that this thread uses
            int periods = 10;
            int roundsPerPeriod = 20;
            long[] steps = new long[periods];

            for (int round = 0; round < periods * roundsPerPeriod; round++) {
                counters.getPerfContext().reset();
                addAndRemove(machine, kind, round * KEYS_PER_ROUND);
                int period = round / roundsPerPeriod;
                steps[period] += counters.getPerfContext().getNextOnMemtableCount();
                steps[period] += counters.getPerfContext().getPrevOnMemtableCount();
                steps[period] += counters.getPerfContext().getSeekOnMemtableCount();
                steps[period] += counters.getPerfContext().getFromMemtableCount();
            }

            // Range deletions cause flushes, so their steps rise and fall. For them, the best late period counts.
            int firstLatePeriod = kind.equals("ranges") ? periods / 2 : periods - 1;
            long lateSteps =
                    Arrays.stream(steps, firstLatePeriod, periods).min().orElseThrow();
            long earlySteps = steps[0] + steps[1];
            assertThat(lateSteps).isPositive().isLessThan(2 * earlySteps);
        }
    }

    private static void addAndRemove(Scripted machine, String kind, int first) throws Exception {
        switch (kind) {
            case "ranges" -> addAndRemoveAsRange(machine, first);
            case "queried" -> addAndRemoveDuringQuery(machine, first);
            case "queue" -> addAndPop(machine, first, /* priorities= */ 1, /* popsLast= */ false);
            case "stack" -> addAndPop(machine, first, /* priorities= */ 1, /* popsLast= */ true);
            case "priorities" -> addAndPop(machine, first, /* priorities= */ 3, /* popsLast= */ false);
            default -> throw new IllegalArgumentException(kind);
        }
    }

    private static void addAndRemoveAsRange(Scripted machine, int first) {
        int end = first + KEYS_PER_ROUND;
        machine.run(batch -> putKeys(batch, first, end));
        machine.run(batch -> batch.deleteRange(head(batch.scan(null, null)), key(end)));
    }

    /** Here only the query scans, and its version is always older than the latest puts. */
    private static void addAndRemoveDuringQuery(Scripted machine, int first) throws Exception {
        int end = first + 100;
        try (var read = machine.beginRead(Scripted::all)) {
            machine.run(batch -> putKeys(batch, first, end));
            machine.endBatch();
            machine.run(batch -> IntStream.range(first, end).forEach(i -> batch.delete(key(i))));
            assertThat(read.run()).isEqualTo(List.of());
        }
    }

    /** Adds keys that start with a priority, and then removes the first or last key until none is left. */
    private static void addAndPop(Scripted machine, int first, int priorities, boolean popsLast) {
        int count = 24;
        for (int i = first; i < first + count; i++) {
            int priority = i % priorities;
            machine.put(priority + text(key(i)), "");
        }
        for (int i = 0; i < count; i++) {
            machine.run(batch -> {
                var scan = popsLast ? batch.scanDescending(null, null) : batch.scan(null, null);
                batch.delete(head(scan));
            });
        }
        machine.run(batch -> assertThat(batch.scanDescending(null, null)).isEmpty());
    }

    private static byte[] head(Stream<Map.Entry<byte[], byte[]>> entries) {
        return entries.findFirst().orElseThrow().getKey();
    }
}
