package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks where a log may begin, and how recovery handles a snapshot that does not match the log. */
@Tag("extended")
class LogBeginningTest {
    private static final Path SNAPSHOTS = TestLog.DIRECTORY.resolve("snapshots");
    private static final Path FIRST = TestLog.LOG.resolve("0000000000000001.log");
    private static final List<LogEntry> ENTRIES = LogStoreContract.entries(1, 30, 1, 1000);

    private final NavigableMap<Path, byte[]> files;
    private final List<Path> segments;

    /** Writes several segments and closes the log gracefully. */
    LogBeginningTest() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = SegmentedLog.open(disk, TestLog.DIRECTORY, LogModel.GROUP, TestLog.options(), false);
        store.write(List.of(LogStoreContract.term(1, null)));
        for (LogEntry entry : ENTRIES) {
            store.write(List.of(LogStoreContract.append(List.of(entry))));
        }
        store.close();
        files = disk.files();
        segments = files.keySet().stream()
                .filter(path -> path.toString().endsWith(".log"))
                .toList();
        assertThat(segments).hasSizeGreaterThan(3);
    }

    private static Path snapshotPath(long index, long term) {
        return SNAPSHOTS.resolve("%016x-%016x.snapshot".formatted(index, term));
    }

    private void addSnapshot(long index, long term) throws IOException {
        TestSnapshot snapshot =
                TestSnapshot.of(TestSnapshot.point(index, term), TestSnapshot.content(index, 500), index);
        files.put(snapshotPath(index, term), snapshot.file());
    }

    private MemoryDisk disk() {
        return MemoryDisk.holding(files);
    }

    private static NavigableMap<Path, byte[]> copy(MemoryDisk disk) {
        return new TreeMap<>(disk.files());
    }

    private static void assertUnchanged(MemoryDisk disk, NavigableMap<Path, byte[]> before) {
        assertThat(disk.files().keySet()).isEqualTo(before.keySet());
        before.forEach((path, bytes) ->
                assertThat(disk.files().get(path)).as(path.toString()).isEqualTo(bytes));
    }

    private void assertRejected(String... names) {
        MemoryDisk disk = disk();
        NavigableMap<Path, byte[]> before = copy(disk);
        var refused = assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(StorageException.class);
        for (String name : names) {
            refused.hasMessageContaining(name);
        }
        assertUnchanged(disk, before);
    }

    @Test
    void l9_missing_prefix_is_accepted_if_a_snapshot_covers_it() throws IOException {
        addSnapshot(20, 1);
        files.remove(FIRST);
        files.remove(segments.get(1));
        try (LogStore store = TestLog.open(disk())) {
            long base = store.baseIndex();
            assertThat(base).isBetween(5L, 20L);
            assertThat(LogModel.readAll(store)).isEqualTo(ENTRIES.subList((int) base, 30));
            assertThat(store.recoveredLog().commitIndex()).isEqualTo(20);
            assertThat(store.recoveredLog().snapshot()).isEqualTo(TestSnapshot.point(20, 1));
        }
    }

    @Test
    void s25_missing_prefix_is_rejected_if_no_snapshot_covers_it() throws IOException {
        files.remove(FIRST);
        assertRejected(FIRST.toString(), "missing", "no snapshot covers it");
        addSnapshot(2, 1);
        assertRejected(FIRST.toString(), "missing", "no snapshot covers it");
    }

    @Test
    void s25_a_missing_segment_in_the_middle_is_rejected_unless_it_is_covered() throws IOException {
        addSnapshot(6, 1);
        files.remove(segments.get(2));
        assertRejected(segments.get(2).toString(), "missing");
    }

    @Test
    void s25_missing_newest_segment_is_rejected_even_if_a_snapshot_covers_it() throws IOException {
        addSnapshot(30, 1);
        Path newest = segments.get(segments.size() - 1);
        files.remove(newest);
        assertRejected(newest.toString(), "missing");
    }

    @Test
    void s25_a_snapshot_without_any_log_is_rejected() throws IOException {
        addSnapshot(30, 1);
        files.keySet().removeIf(path -> path.startsWith(TestLog.LOG));
        assertRejected(TestLog.LOG.toString(), "missing");
        files.keySet().removeIf(path -> path.endsWith("vote"));
        MemoryDisk disk = disk();
        assertThatThrownBy(() -> SegmentedLog.open(disk, TestLog.DIRECTORY, LogModel.GROUP, TestLog.options(), false))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the term and vote, is missing");
    }

    @Test
    void s25_corrupt_required_snapshot_is_rejected_despite_an_older_one() throws IOException {
        addSnapshot(2, 1);
        addSnapshot(20, 1);
        files.remove(FIRST);
        for (int at : new int[] {0, 10, 20, 60}) {
            Objects.requireNonNull(files.get(snapshotPath(20, 1)))[at] ^= 1;
            assertRejected(snapshotPath(20, 1).toString(), "corrupt");
            Objects.requireNonNull(files.get(snapshotPath(20, 1)))[at] ^= 1;
        }
    }

    @Test
    void corrupt_snapshot_is_skipped_if_the_log_does_not_need_it() throws IOException {
        addSnapshot(4, 1);
        addSnapshot(20, 1);
        Objects.requireNonNull(files.get(snapshotPath(20, 1)))[60] ^= 1;
        MemoryDisk disk = disk();
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.recoveredLog().snapshot()).isEqualTo(TestSnapshot.point(4, 1));
            assertThat(LogModel.readAll(store)).isEqualTo(ENTRIES);
            assertThat(disk.exists(snapshotPath(20, 1))).isTrue();
            assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(21, 1), TestSnapshot.content(1, 10)))
                    .isTrue();
            assertThat(disk.list(SNAPSHOTS)).hasSize(1);
        }
    }

    @Test
    void recovery_completes_an_interrupted_log_reset() throws IOException {
        for (SnapshotPoint point : List.of(TestSnapshot.point(50, 1), TestSnapshot.point(31, 1))) {
            files.keySet().removeIf(path -> path.startsWith(SNAPSHOTS));
            addSnapshot(10, 1);
            addSnapshot(point.index(), point.term());
            MemoryDisk disk = disk();
            for (int i = 0; i < 2; i++) {
                try (LogStore store = TestLog.open(disk)) {
                    assertThat(store.baseIndex()).isEqualTo(point.index());
                    assertThat(store.lastIndex()).isEqualTo(point.index());
                    assertThat(store.recoveredLog().snapshot()).isEqualTo(point);
                    assertThat(store.recoveredLog().lastTimeMs()).isEqualTo(point.timeMs());
                    assertThat(store.recoveredLog().configurations()).containsExactly(point.configuration());
                    assertThat(LogModel.readAll(store)).isEmpty();
                }
                assertThat(disk.files().keySet().stream()
                                .filter(path -> path.toString().endsWith(".log")))
                        .hasSize(1);
                assertThat(disk.list(SNAPSHOTS)).hasSize(1);
            }
            try (LogStore store = TestLog.open(disk)) {
                List<LogEntry> more = LogStoreContract.entries(point.index() + 1, point.index() + 9, 1, 1000);
                store.write(List.of(LogStoreContract.append(more)));
                assertThat(LogModel.readAll(store)).isEqualTo(more);
            }
        }
    }

    @Test
    void log_that_conflicts_with_the_snapshot_is_reset() throws IOException {
        MemoryDisk disk = disk();
        try (LogStore store = TestLog.open(disk)) {
            store.write(List.of(LogStoreContract.term(2, null)));
        }
        files.clear();
        files.putAll(disk.files());
        addSnapshot(20, 2);
        try (LogStore store = TestLog.open(disk())) {
            assertThat(store.baseIndex()).isEqualTo(20);
            assertThat(store.recoveredLog().baseTerm()).isEqualTo(2);
            assertThat(LogModel.readAll(store)).isEmpty();
        }
    }

    @Test
    void s18_committed_entry_that_conflicts_with_the_snapshot_is_rejected() throws IOException {
        MemoryDisk disk = disk();
        try (LogStore store = TestLog.open(disk)) {
            LogEntry next = LogStoreContract.entry(31, 2, 10);
            store.write(List.of(LogStoreContract.term(2, null), new Ready.Persist(null, 0, List.of(next), 25)));
        }
        files.clear();
        files.putAll(disk.files());
        addSnapshot(20, 2);
        assertRejected("committed up to entry 25", "entry 20 conflicts with the snapshot");
    }

    @Test
    void s12_a_vote_that_is_behind_the_snapshot_is_rejected() throws IOException {
        addSnapshot(50, 2);
        assertRejected("vote", "latest term and vote are lost");
    }

    @Test
    void s25_log_corruption_is_reported_before_a_reset() throws IOException {
        addSnapshot(50, 1);
        Objects.requireNonNull(files.get(segments.get(segments.size() - 1)))[4200] ^= 1;
        MemoryDisk disk = disk();
        assertThatThrownBy(() -> TestLog.open(disk))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(segments.get(segments.size() - 1).toString());
    }

    @Test
    void s25_base_term_that_conflicts_with_the_snapshot_is_rejected() throws IOException {
        MemoryDisk disk = disk();
        long base;
        try (LogStore store = TestLog.open(disk)) {
            store.write(List.of(LogStoreContract.term(2, null)));
            assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(30, 1), TestSnapshot.content(1, 10)))
                    .isTrue();
            base = store.compact(15);
            assertThat(base).isPositive();
        }
        files.clear();
        files.putAll(disk.files());
        files.keySet().removeIf(path -> path.startsWith(SNAPSHOTS));
        addSnapshot(base, 2);
        assertRejected("the log starts after an entry of term 1, but that entry has term 2 in the snapshot");
    }

    @Test
    void full_disk_during_a_reset_at_startup_changes_nothing() throws IOException {
        addSnapshot(50, 1);
        files.keySet().removeIf(path -> path.toString().endsWith(".new")); // deleting a spare segment would free space
        MemoryDisk disk = disk();
        disk.setCapacity(disk.used() + 100);
        NavigableMap<Path, byte[]> before = copy(disk);
        assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(StorageException.class);
        assertUnchanged(disk, before);
        disk.setCapacity(Long.MAX_VALUE);
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.baseIndex()).isEqualTo(50);
        }
    }

    @Test
    void s25_no_flipped_bit_changes_the_base_of_a_compacted_log() throws IOException {
        MemoryDisk compacted = disk();
        long base;
        try (LogStore store = TestLog.open(compacted)) {
            assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(20, 1), TestSnapshot.content(1, 10)))
                    .isTrue();
            base = store.compact(Long.MAX_VALUE);
        }
        NavigableMap<Path, byte[]> intact = compacted.files();
        List<LogEntry> expected = ENTRIES.subList((int) base, 30);
        for (Path path : intact.keySet()) {
            int length = Objects.requireNonNull(intact.get(path)).length;
            for (int at = 0; at < Math.min(length, 300); at++) {
                MemoryDisk disk = MemoryDisk.holding(intact);
                disk.flip(path, at, 1 << (at % 8));
                try (LogStore store = TestLog.open(disk)) {
                    assertThat(store.baseIndex()).isEqualTo(base);
                    assertThat(LogModel.readAll(store)).isEqualTo(expected);
                } catch (CorruptLogException e) {
                    assertThat(e.file()).as("%s at %d", path, at).isEqualTo(path);
                }
            }
        }
    }
}
