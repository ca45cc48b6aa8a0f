package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.wal.OfflineLogRepairTest.findings;
import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A log with {@link LogOptions#firstSegmentBytes}. {@link CrashTest} crashes such logs. */
@Tag("extended")
class GrowingSegmentsTest {
    private static final int KIB = 1 << 10;

    private final MemoryDisk disk = new MemoryDisk();
    private final List<LogEntry> entries = new ArrayList<>();
    private LogOptions options = sizes(16, 128);

    /** On so small a disk, segments are zero-filled and used to their end. */
    GrowingSegmentsTest() {
        disk.setCapacity(512 << 20);
    }

    private static LogOptions sizes(int firstKib, int maxKib) {
        return LogOptions.defaults()
                .withSegmentBytes(maxKib * KIB)
                .withFirstSegmentBytes(firstKib * KIB)
                .withRandom(new SplittableRandom(1));
    }

    private LogStore open(Disk on) throws IOException {
        return TestLog.create(on, options, SegmentFormat.PACKED);
    }

    /** Appends one batch. */
    private void write(LogStore store, int count, int bytes) throws IOException {
        List<LogEntry> batch = LogStoreContract.entries(entries.size() + 1L, entries.size() + (long) count, 1, bytes);
        store.write(List.of(LogStoreContract.term(1, null), append(batch)));
        entries.addAll(batch);
    }

    private List<Integer> kibOf(String suffix) {
        return disk.files().entrySet().stream()
                .filter(file -> file.getKey().toString().endsWith(suffix))
                .map(file -> file.getValue().length / KIB)
                .toList();
    }

    /** Returns a closed log with segments of 16, 32 and 64 KiB. The last is three quarters full. */
    private TestLog.Stored threeSegments() throws IOException {
        try (LogStore store = open(disk)) {
            for (int i = 0; i < 80; i++) {
                write(store, 1, 900);
            }
        }
        assertThat(kibOf(".log")).containsExactly(16, 32, 64);
        return new TestLog.Stored(disk.files(), entries);
    }

    private LogRepair scan(MemoryDisk corrupt) throws IOException {
        return OfflineLogRepair.scan(corrupt, TestLog.DIRECTORY, LogModel.GROUP, options);
    }

    private void assertRepairable(MemoryDisk corrupt, String what) throws IOException {
        repair(scan(corrupt), having(entries));
        try (LogStore store = open(corrupt)) {
            List<LogEntry> found = LogModel.readAll(store);
            assertThat(found).as(what).isEqualTo(entries);
        }
        assertThat(findings(corrupt)).as(what).isEmpty();
    }

    @Test
    void onlyLogThatIsSealedAfterFewWritesGetsASmallSegmentUntilItIsBusy() throws IOException {
        options = sizes(0, 4096).withBackground(Runnable::run);
        try (LogStore store = open(disk)) {
            write(store, 1, 100);
            store.seal(1);
            write(store, 1, 100);
            assertThat(kibOf(".log")).containsExactly(4096, 1024);
            assertThat(kibOf(".new")).isEmpty();
            write(store, 20, 10 * KIB);
            assertThat(kibOf(".new")).containsExactly(4096);
            store.seal(2);
            assertThat(kibOf(".log")).containsExactly(4096, 1024, 4096);
        }
    }

    @Test
    void smallSegmentAfterASealMayBeFollowedByALargerEntry() throws IOException {
        options = sizes(0, 4096);
        try (LogStore store = open(disk)) {
            write(store, 1, 100);
            store.seal(1);
            write(store, 1, 2048 * KIB);
        }
        assertThat(findings(disk)).isEmpty();
        assertThat(LogModel.readAll(open(disk))).isEqualTo(entries);
    }

    @Test
    void segments_double_up_to_the_maximum_also_across_restarts() throws IOException {
        for (int restart = 0; restart < 30; restart++) {
            try (LogStore store = open(disk)) {
                write(store, 10, 1000);
            }
        }
        assertThat(kibOf(".log")).containsExactly(16, 32, 64, 128, 128);
        assertThat(findings(disk)).isEmpty();
        assertThat(LogModel.readAll(open(disk))).isEqualTo(entries);
    }

    @Test
    void logs_that_grow_alike_on_a_large_disk_start_their_next_segments_at_different_times() throws IOException {
        options = sizes(64, 128);
        Set<Integer> entriesInFirstSegment = new TreeSet<>();
        for (int log = 0; log < 20; log++) {
            MemoryDisk large = new MemoryDisk();
            entries.clear();
            try (LogStore store = open(large)) {
                while (!large.exists(TestLog.LOG.resolve("0000000000000002.log"))) {
                    write(store, 1, 900);
                }
                assertThat(LogModel.readAll(store)).isEqualTo(entries);
            }
            entriesInFirstSegment.add(entries.size() - 1);
        }
        assertThat(entriesInFirstSegment).hasSizeGreaterThan(10).allMatch(count -> count >= 28 && count <= 64);
    }

    @Test
    void on_a_large_disk_only_the_first_segment_is_zero_filled() throws IOException {
        disk.recover();
        options = sizes(64, 32 << 10);
        LogStore store = open(disk);
        while (!kibOf(".log").contains(2048)) {
            write(store, 4, 1000);
        }
        assertThat(kibOf(".log")).containsExactly(64, 128, 256, 512, 1024, 2048);
        assertThat(disk.used()).isLessThan(entries.size() * 1100L + 128 * KIB);
        assertThat(LogModel.readAll(store)).isEqualTo(entries);
    }

    @Test
    void one_batch_grows_the_log_as_many_would_and_a_large_entry_skips_sizes() throws IOException {
        options = sizes(16, 512);
        LogStore store = open(disk);
        write(store, 60, 1000);
        write(store, 1, 200 * KIB);
        write(store, 1, 600 * KIB);
        assertThat(kibOf(".log")).containsExactly(16, 32, 64, 256, 640);
        assertThat(LogModel.readAll(store)).isEqualTo(entries);
    }

    @Test
    void sealing_a_small_log_does_not_grow_it() throws IOException {
        LogStore store = open(disk);
        for (int i = 0; i < 3; i++) {
            write(store, 1, 100);
            store.seal(entries.size());
        }
        assertThat(kibOf(".log")).containsExactly(16, 16, 16, 16);
    }

    @Test
    void the_first_size_is_validated_and_never_exceeds_the_maximum() throws IOException {
        assertThatThrownBy(() -> options.withFirstSegmentBytes(100)).hasMessageContaining("firstSegmentBytes is 100");
        options = sizes(64, 16);
        write(open(disk), 15, 1000);
        assertThat(kibOf(".log")).containsExactly(16, 16);
    }

    @Test
    void an_idle_replica_takes_80_kib() throws IOException {
        options = sizes(64, 32 << 10);
        LogStore store = open(disk);
        write(store, 50, 1000);
        assertThat(disk.used()).isEqualTo(80 * KIB);
    }

    @Test
    void the_first_segment_is_not_filled_again_after_a_restart() throws IOException {
        options = sizes(64, 32 << 10);
        try (LogStore store = open(disk)) {
            write(store, 1, 100);
        }
        LogStore store = open(disk);
        long operations = disk.operations();
        store.write(List.of(append(LogStoreContract.entries(2, 2, 1, 100))));
        store.settle();
        assertThat(disk.operations() - operations).as("one write and its fsync").isEqualTo(2);
    }

    @Test
    void a_spare_exists_only_while_a_burst_is_about_to_fill_the_segment() throws IOException {
        options = sizes(512, 4096);
        LogStore store = open(disk);
        write(store, 200, 1000);
        assertThat(kibOf(".new")).isEmpty();
        write(store, 100, 1000);
        assertThat(kibOf(".new")).containsExactly(1024);
        store.settle();
        assertThat(kibOf(".new")).isEmpty();
        write(store, 10, 1000);
        assertThat(kibOf(".new")).isEmpty();
        write(store, 120, 1000);
        assertThat(kibOf(".new")).containsExactly(1024);
        write(store, 100, 1000);
        assertThat(kibOf(".new")).isEmpty();
        assertThat(kibOf(".log")).containsExactly(512, 1024);
    }

    @Test
    void a_spare_that_the_log_has_outgrown_is_replaced() throws IOException {
        options = sizes(512, 4096);
        LogStore store = open(disk);
        write(store, 300, 1000);
        write(store, 1, 1200 * KIB);
        assertThat(kibOf(".log")).containsExactly(512, 2048);
        assertThat(kibOf(".new")).containsExactly(4096);
    }

    @Test
    void a_full_disk_rejects_entries_but_leaves_a_reserve_for_configurations() throws IOException {
        options = sizes(64, 32 << 10);
        LogStore store = open(disk);
        disk.setCapacity(disk.used());
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 1000; i++) {
                        write(store, 1, 100);
                    }
                })
                .isInstanceOf(StorageFullException.class)
                .hasMessageContaining("131072 more bytes");
        Configuration one = Configuration.of(new Server(new MemberId(1, 2), "a:1"));
        for (int i = 0; i < 20; i++) {
            entries.add(LogStoreContract.entry(entries.size() + 1L, 1, one));
            store.write(List.of(append(entries.subList(entries.size() - 1, entries.size()))));
        }
        disk.recover();
        write(store, 1, 100);
        assertThat(kibOf(".log")).containsExactly(64, 128);
        assertThat(LogModel.readAll(store)).isEqualTo(entries);
    }

    @Test
    void a_segment_of_any_size_is_repaired_when_it_is_missing_truncated_or_corrupt() throws IOException {
        TestLog.Stored stored = threeSegments();
        for (Path segment : stored.segments()) {
            MemoryDisk missing = stored.disk();
            missing.delete(segment);
            assertRepairable(missing, segment + " is missing");
            MemoryDisk truncated = stored.disk();
            truncated.cutFile(segment, stored.bytes(segment).length / 2);
            assertRepairable(truncated, segment + " is truncated");
            for (int block = 0; block < 3; block++) {
                MemoryDisk corrupt = stored.disk();
                corrupt.loseBlock(segment, (long) block * Disk.BLOCK_BYTES);
                assertRepairable(corrupt, segment + " has lost block " + block);
            }
        }
    }

    @Test
    void a_segment_without_header_that_was_truncated_to_an_earlier_size_has_an_unknown_end() throws IOException {
        LogStore store = open(disk);
        for (int i = 0; i < 80; i++) {
            write(store, 1, 900);
        }
        disk.crash(1);
        Path newest = TestLog.LOG.resolve("0000000000000003.log");
        disk.cutFile(newest, 32 * KIB);
        try (Disk.File file = disk.open(newest)) {
            file.write(ByteBuffer.allocate(32), 0);
        }
        assertRepairable(disk, "the acknowledged entries after the cut");
    }

    @Test
    void a_scrub_finds_corruption_in_a_segment_of_any_size_and_it_is_repaired_live() throws IOException {
        TestLog.Stored stored = threeSegments();
        for (Path segment : stored.segments().subList(0, 2)) {
            MemoryDisk corrupt = stored.disk();
            LogStore store = open(corrupt);
            corrupt.flip(segment, stored.bytes(segment).length * 3L / 4, 1);
            LiveRepair repair = store.repair(scrub(store));
            for (LiveRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
                store.settle();
                assertThat(repair.put(entries.subList((int) missing.firstIndex() - 1, (int) missing.lastIndex())))
                        .isTrue();
            }
            assertThat(scrub(store)).isNull();
            assertThat(LogModel.readAll(store)).isEqualTo(entries);
        }
    }

    private static CorruptLogException scrub(LogStore store) throws IOException {
        try (Scrub scrub = store.scrub()) {
            long bytes = 1;
            while (bytes > 0) {
                bytes = scrub.next();
            }
            return null;
        } catch (CorruptLogException e) {
            return e;
        }
    }
}
