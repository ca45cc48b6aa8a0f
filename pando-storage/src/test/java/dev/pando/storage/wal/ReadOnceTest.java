package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.replace;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A read with direct I/O returns the same entries as a buffered read. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("extended")
class ReadOnceTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final int SEGMENT_BYTES = 1 << 20;

    /** Writes several segments of many spans each, with truncations and with entries larger than one read. */
    private LogStore written(Disk disk, Path directory) throws IOException {
        LogStore store = SegmentedLog.open(
                disk,
                directory,
                LogModel.GROUP,
                TestLog.options().withSegmentBytes(SEGMENT_BYTES),
                false,
                format,
                opened -> {});
        for (int term = 1; term <= 12; term++) {
            long from = Math.max(1, store.lastIndex() - 20);
            store.write(List.of(
                    term(term, null), replace(from, entries(from, from, term, term % 5 == 0 ? 300_000 : 0))));
            store.write(List.of(append(entries(from + 1, from + 100, term, 2_001))));
        }
        return store;
    }

    /** Reads up to the end of the log or the first corruption. */
    private static List<LogEntry> readFrom(LogStore store, long from, int maxBytes) throws IOException {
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
    void direct_reads_of_real_files_return_the_log_within_the_byte_limit(@TempDir Path directory) throws IOException {
        try (LogStore store = written(new FileDisk(), directory)) {
            List<LogEntry> log = LogModel.readAll(store);

            for (int maxBytes : List.of(10_000, 100_000, 600_000, Integer.MAX_VALUE)) {
                for (int from = 1; from <= log.size(); from += 97) {
                    assertThat(readFrom(store, from, maxBytes)).isEqualTo(log.subList(from - 1, log.size()));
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
        try (LogStore store = TestLog.create(new MemoryDisk(), TestLog.options().withSegmentBytes(64 << 10), format)) {
            store.write(List.of(term(1, null), append(log)));

            assertThat(readFrom(store, 1, 100_000)).isEqualTo(log);
            assertThat(readFrom(store, 1, 300_000)).isEqualTo(log);
        }
    }

    @Test
    void direct_read_stops_at_the_same_corruption_as_a_buffered_read() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = written(disk, TestLog.DIRECTORY)) {
            List<LogEntry> log = LogModel.readAll(store);
            disk.flip(SegmentNames.log(TestLog.LOG, 1), 110_000, 1);

            List<LogEntry> read = readFrom(store, 1, SEGMENT_BYTES);

            assertThat(read).hasSizeBetween(30, 53).isEqualTo(log.subList(0, read.size()));
        }
    }

    @Test
    void corruption_below_the_page_cache_falls_back_to_a_buffered_read() throws IOException {
        MemoryDisk cache = new MemoryDisk();
        written(cache, TestLog.DIRECTORY).close();

        try (LogStore store = TestLog.open(new CachedDisk(cache, SegmentNames.log(TestLog.LOG, 1), 110_000))) {
            assertThat(readFrom(store, 1, SEGMENT_BYTES)).isEqualTo(LogModel.readAll(store));
        }
    }

    @Test
    void sealed_segment_is_read_with_direct_io() throws IOException {
        MemoryDisk cache = new MemoryDisk();
        written(cache, TestLog.DIRECTORY).close();
        CachedDisk disk = new CachedDisk(cache, SegmentNames.log(TestLog.LOG, 2), 110_000);
        try (LogStore store = TestLog.open(disk)) {
            long before = disk.uncachedBytes();

            long returned = Entries.bytesOf(store.readOnce(1, Long.MAX_VALUE, 150_000));

            assertThat(returned).isPositive();
            assertThat(disk.uncachedBytes() - before).isBetween(returned * 9 / 10, 150_000L);
        }
    }

    @Test
    void direct_read_ends_at_the_requested_index() throws IOException {
        try (LogStore store = written(new MemoryDisk(), TestLog.DIRECTORY)) {
            List<LogEntry> log = LogModel.readAll(store);

            for (int to = 4; to <= 200; to++) {
                assertThat(store.readOnce(5, to, SEGMENT_BYTES)).isEqualTo(log.subList(4, to));
            }
        }
    }

    @Test
    void directReadOfSmallEntriesReadsNoSpanThatItMustDiscard() throws IOException {
        MemoryDisk cache = new MemoryDisk();
        try (LogStore store = TestLog.create(cache, TestLog.options().withSegmentBytes(SEGMENT_BYTES), format)) {
            store.write(List.of(term(1, null), append(entries(1, 30_000, 1, 50))));
        }
        CachedDisk disk = new CachedDisk(cache, SegmentNames.log(TestLog.LOG, 2), 110_000);
        try (LogStore store = TestLog.open(disk)) {
            long before = disk.uncachedBytes();

            List<LogEntry> read = store.readOnce(1, Long.MAX_VALUE, 512 << 10);

            long stored = (long) read.size()
                    * format.encoding().storedBytesInRun(read.get(0).length());
            assertThat(disk.uncachedBytes() - before).isBetween(stored, stored * 105 / 100);
        }
    }
}
