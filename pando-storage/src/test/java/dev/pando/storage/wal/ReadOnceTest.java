package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.replace;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What is read past the system's cache is what any other read gives. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
class ReadOnceTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final int SEGMENT_BYTES = 1 << 20;

    /** Several segments of many spans each, with cuts, and with entries that are larger than one read. */
    private LogStore written(Disk disk, Path directory) throws IOException {
        LogStore store = SegmentedLog.open(
                disk,
                directory,
                LogModel.GROUP,
                Damage.options().withSegmentBytes(SEGMENT_BYTES),
                false,
                format,
                opened -> {});
        for (int term = 1; term <= 12; term++) {
            long from = Math.max(1, store.lastIndex() - 20);
            store.write(
                    List.of(term(term, null), replace(from, entries(from, from, term, term % 5 == 0 ? 300_000 : 0))));
            store.write(List.of(append(entries(from + 1, from + 100, term, 2_001))));
        }
        return store;
    }

    /** Until the log ends, or something is damaged. */
    private static List<LogEntry> readOn(LogStore store, long from, int maxBytes) throws IOException {
        List<LogEntry> all = new ArrayList<>();
        try {
            while (from + all.size() <= store.lastIndex()) {
                List<LogEntry> some = store.readOnce(from + all.size(), Long.MAX_VALUE, maxBytes);
                assertThat(Entries.bytesOf(some))
                        .isLessThanOrEqualTo(Math.max(maxBytes, some.get(0).length()));
                all.addAll(some);
            }
        } catch (CorruptLogException e) {
            assertThatThrownBy(() -> store.read(from + all.size(), Long.MAX_VALUE, maxBytes))
                    .hasMessage(e.getMessage());
        }
        return all;
    }

    /** On Windows, a deleted file keeps its name for as long as it is open. */
    @Test
    void a_read_of_the_active_segment_leaves_no_file_open() throws IOException {
        MemoryDisk disk = new MemoryDisk(new SplittableRandom(1), Platform.WINDOWS);
        try (LogStore store = written(disk, Path.of("/log"))) {
            assertThat(store.readOnce(store.lastIndex(), Long.MAX_VALUE, SEGMENT_BYTES))
                    .hasSize(1);
        }

        for (Path file : disk.files().keySet()) {
            disk.delete(file);
        }

        assertThat(disk.files().keySet()).isEmpty();
    }

    @Test
    void real_files_give_the_log_from_anywhere_within_the_bound(@TempDir Path directory) throws IOException {
        try (LogStore store = written(new FileDisk(), directory)) {
            List<LogEntry> log = LogModel.readAll(store);

            for (int maxBytes : List.of(10_000, 100_000, 600_000, Integer.MAX_VALUE)) {
                for (int from = 1; from <= log.size(); from += 97) {
                    assertThat(readOn(store, from, maxBytes)).isEqualTo(log.subList(from - 1, log.size()));
                }
            }
            assertThat(store.readOnce(log.size() + 1L, Long.MAX_VALUE, SEGMENT_BYTES))
                    .isEmpty();
        }
    }

    /** In format 2 such records are many times larger than their frames. */
    @Test
    void the_bound_counts_records_and_not_bytes_on_disk() throws IOException {
        List<LogEntry> log = entries(1, 20_000, 1, 0);
        try (LogStore store = Damage.create(new MemoryDisk(), Damage.options().withSegmentBytes(64 << 10), format)) {
            store.write(List.of(term(1, null), append(log)));

            assertThat(readOn(store, 1, 100_000)).isEqualTo(log);
            assertThat(readOn(store, 1, 300_000)).isEqualTo(log);
        }
    }

    @Test
    void damage_ends_it_where_it_ends_any_read() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = written(disk, Damage.DIRECTORY)) {
            List<LogEntry> log = LogModel.readAll(store);
            disk.flip(SegmentNames.log(Damage.LOG, 1), 110_000, 1);

            List<LogEntry> read = readOn(store, 1, SEGMENT_BYTES);

            assertThat(read).hasSizeBetween(30, 53).isEqualTo(log.subList(0, read.size()));
        }
    }

    @Test
    void what_has_rotted_below_the_cache_is_taken_from_the_cache() throws IOException {
        MemoryDisk cache = new MemoryDisk();
        written(cache, Damage.DIRECTORY).close();

        try (LogStore store = Damage.open(new CachedDisk(cache, SegmentNames.log(Damage.LOG, 1), 110_000))) {
            assertThat(readOn(store, 1, SEGMENT_BYTES)).isEqualTo(LogModel.readAll(store));
        }
    }

    @Test
    void a_sealed_segment_is_read_past_the_cache() throws IOException {
        MemoryDisk cache = new MemoryDisk();
        written(cache, Damage.DIRECTORY).close();
        CachedDisk disk = new CachedDisk(cache, SegmentNames.log(Damage.LOG, 2), 110_000);
        try (LogStore store = Damage.open(disk)) {
            long before = disk.uncachedBytes();

            long given = Entries.bytesOf(store.readOnce(1, Long.MAX_VALUE, 150_000));

            assertThat(given).isPositive();
            assertThat(disk.uncachedBytes() - before).isBetween(given * 9 / 10, 150_000L);
        }
    }

    @Test
    void nothing_comes_after_the_last_that_is_wanted() throws IOException {
        try (LogStore store = written(new MemoryDisk(), Damage.DIRECTORY)) {
            List<LogEntry> log = LogModel.readAll(store);

            for (int to = 4; to <= 200; to++) {
                assertThat(store.readOnce(5, to, SEGMENT_BYTES)).isEqualTo(log.subList(4, to));
            }
        }
    }

    @Test
    void directReadOfSmallEntriesReadsNoSpanThatItMustDiscard() throws IOException {
        MemoryDisk cache = new MemoryDisk();
        try (LogStore store = Damage.create(cache, Damage.options().withSegmentBytes(SEGMENT_BYTES), format)) {
            store.write(List.of(term(1, null), append(entries(1, 30_000, 1, 50))));
        }
        CachedDisk disk = new CachedDisk(cache, SegmentNames.log(Damage.LOG, 2), 110_000);
        try (LogStore store = Damage.open(disk)) {
            long before = disk.uncachedBytes();

            List<LogEntry> read = store.readOnce(1, Long.MAX_VALUE, 512 << 10);

            long stored = (long) read.size()
                    * format.encoding().storedBytesInRun(read.get(0).length());
            assertThat(disk.uncachedBytes() - before).isBetween(stored, stored * 105 / 100);
        }
    }
}
