package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.replace;
import static dev.pando.storage.testing.LogStoreContract.term;
import static dev.pando.storage.wal.OfflineLogRepairTest.findings;
import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.overwritten;
import static dev.pando.storage.wal.OfflineLogRepairTest.readAll;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static dev.pando.storage.wal.OfflineLogRepairTest.scan;
import static dev.pando.storage.wal.format.SegmentFormat.PACKED;
import static dev.pando.storage.wal.format.SegmentFormat.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a log changes from format 1 to format 2, and how a log with both is repaired. */
class SegmentFormatTest {
    private static final Configuration LEVEL_1 = Configuration.of(new Server(new MemberId(1, 2), "a:1"));
    private static final Configuration LEVEL_2 = LEVEL_1.atLevel(2);

    /** Two such entries do not fit into one segment. */
    private static final int LARGE = 3_000;

    private final MemoryDisk disk = new MemoryDisk();

    private static List<SegmentFormat> formats(MemoryDisk disk) throws IOException {
        List<SegmentFormat> formats = new ArrayList<>();
        for (Path segment : new TestLog.Stored(disk.files(), List.of()).segments()) {
            formats.add(TestLog.header(disk, segment).header().key().format());
        }
        return formats;
    }

    private LogStore createWith(Configuration configuration) throws IOException {
        LogStore store = TestLog.create(disk, TestLog.options(), PLAIN);
        store.write(List.of(term(1, null), append(List.of(entry(1, 1, configuration)))));
        return store;
    }

    private static void appendLarge(LogStore store, long term, long commitIndex) throws IOException {
        store.write(List.of(
                new Ready.Persist(null, 0, List.of(entry(store.lastIndex() + 1, term, LARGE)), commitIndex)));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, PLAIN", "2, 0, PLAIN", "2, 1, PACKED"})
    void new_segments_have_format_2_once_level_2_is_committed(int level, long commitIndex, SegmentFormat expected)
            throws IOException {
        try (LogStore store = createWith(LEVEL_1.atLevel(level))) {
            appendLarge(store, 1, commitIndex);
            appendLarge(store, 1, commitIndex);
            store.seal(store.lastIndex());
        }

        assertThat(formats(disk)).containsExactly(PLAIN, expected, expected);
    }

    @Test
    void a_raise_that_is_truncated_leaves_a_log_that_level_1_can_open() throws IOException {
        try (LogStore store = createWith(LEVEL_1)) {
            store.write(List.of(new Ready.Persist(null, 0, List.of(entry(2, 1, LEVEL_2)), 1)));
            appendLarge(store, 1, 1);
            appendLarge(store, 1, 1);
            store.write(List.of(term(2, null), replace(2, entries(2, 2, 2, 10))));
            appendLarge(store, 2, 3);
            appendLarge(store, 2, 4);
        }

        assertThat(formats(disk)).containsExactly(PLAIN, PLAIN, PLAIN);
        TestLog.create(disk, TestLog.options().withHighestLevel(1), PLAIN).close();
    }

    @Test
    void a_committed_raise_is_known_after_a_restart() throws IOException {
        try (LogStore store = createWith(LEVEL_2)) {
            appendLarge(store, 1, 1);
        }
        try (LogStore store = TestLog.open(disk)) {
            appendLarge(store, 1, 0);
        }

        assertThat(formats(disk)).containsExactly(PLAIN, PACKED);
    }

    @ParameterizedTest
    @CsvSource({"1, PLAIN", "2, PACKED"})
    void a_log_that_is_reset_has_the_format_of_the_snapshots_level(int level, SegmentFormat expected)
            throws IOException {
        SnapshotPoint point = new SnapshotPoint(9, 1, 90, new ConfigurationAt(7, LEVEL_1.atLevel(level)), List.of());
        TestSnapshot made = TestSnapshot.of(point, TestSnapshot.content(1, 10), 1);
        try (LogStore store = createWith(LEVEL_1)) {
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(made.snapshot())) {
                transfer.append(ByteBuffer.wrap(made.file()));
                transfer.complete();
                store.write(List.of(new Ready.Persist(null, point, 0, entries(10, 12, 1, 10), 0)));
            }
        }

        assertThat(formats(disk)).containsExactly(expected);
        assertThat(readAll(disk)).isEqualTo(entries(10, 12, 1, 10));
    }

    @Test
    void an_empty_log_returns_to_format_1_if_the_level_is_capped() throws IOException {
        TestLog.create(disk, TestLog.options(), PACKED).close();
        TestLog.open(disk).close();
        assertThat(formats(disk)).containsExactly(PACKED);

        TestLog.create(disk, TestLog.options().withHighestLevel(1), PLAIN).close();

        assertThat(formats(disk)).containsExactly(PLAIN);
        assertThat(readAll(disk)).isEmpty();
    }

    /** Two segments of each format. One batch crosses from the one format to the other. */
    private TestLog.Stored mixed() throws IOException {
        List<LogEntry> entries = new ArrayList<>(entries(1, 112, 1, 60));
        entries.set(39, entry(40, 1, LEVEL_2));
        try (LogStore store = TestLog.create(disk, TestLog.options(), PLAIN)) {
            store.write(List.of(term(1, null)));
            for (int i = 0; i < entries.size(); i += 7) {
                store.write(List.of(new Ready.Persist(null, 0, entries.subList(i, i + 7), i + 7L)));
            }
        }
        assertThat(formats(disk)).containsExactly(PLAIN, PLAIN, PACKED, PACKED);
        return new TestLog.Stored(disk.files(), entries);
    }

    @Test
    void any_lost_sectors_of_a_log_with_both_formats_are_repaired() throws IOException {
        TestLog.Stored stored = mixed();
        for (Path path : stored.segments()) {
            for (int at = 0; at < TestLog.SEGMENT_BYTES; at += Sweep.step(512)) {
                for (int end : new int[] {at + 512, TestLog.SEGMENT_BYTES}) {
                    MemoryDisk corrupt = overwritten(stored, path, at, end);

                    repair(scan(corrupt), having(stored.entries()));

                    assertThat(readAll(corrupt))
                            .as("%s from %s to %s", path, at, end)
                            .isEqualTo(stored.entries());
                    assertThat(findings(corrupt))
                            .as("%s from %s to %s", path, at, end)
                            .isEmpty();
                }
            }
        }
    }

    @Test
    void a_lost_header_gets_the_format_of_its_frames() throws IOException {
        TestLog.Stored stored = mixed();
        for (Path path : stored.segments()) {
            MemoryDisk corrupt = overwritten(stored, path, 0, SegmentHeader.BLOCK_BYTES);

            assertThat(scan(corrupt).next()).isNull();

            assertThat(formats(corrupt)).containsExactly(PLAIN, PLAIN, PACKED, PACKED);
            assertThat(readAll(corrupt)).isEqualTo(stored.entries());
        }
    }

    @Test
    void any_value_of_a_corrupt_format_field_is_corrected() throws IOException {
        TestLog.Stored stored = mixed();
        for (Path path : stored.segments()) {
            for (int mask = 1; mask < 8; mask++) {
                MemoryDisk corrupt = stored.disk();
                corrupt.flip(path, 11, mask);

                assertThat(scan(corrupt).next()).isNull();

                assertThat(formats(corrupt)).containsExactly(PLAIN, PLAIN, PACKED, PACKED);
            }
        }
    }

    @Test
    void repair_writes_only_format_1_into_a_log_of_format_1() throws IOException {
        TestLog.Stored stored = TestLog.log(PLAIN, true);
        for (Path path : stored.segments()) {
            MemoryDisk corrupt = stored.disk();
            corrupt.delete(path);

            repair(scan(corrupt), having(stored.entries()));

            assertThat(formats(corrupt)).containsOnly(PLAIN);
        }
    }
}
