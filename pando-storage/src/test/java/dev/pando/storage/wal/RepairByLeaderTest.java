package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Repairs of logs whose lost entries the leader has replaced or compacted. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
class RepairByLeaderTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final int SECTOR_BYTES = 512;
    private static final int COUNT = 30;
    private static final List<LogEntry> ENTRIES = LogStoreContract.entries(1, COUNT, 1, 1000);

    private final NavigableMap<Path, byte[]> files = new TreeMap<>();
    private final List<Path> segments = new ArrayList<>();

    /** The number of fetches from the leader. */
    private int fetches;

    /** The number of fetches that replaced the log's suffix. */
    private int suffixFetches;

    private void store(List<LogEntry> entries, SnapshotPoint snapshot) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : entries) {
                long committed = Math.min(entry.index(), snapshot.index());
                store.write(List.of(new Ready.Persist(null, 0, List.of(entry), committed)));
            }
            if (snapshot.index() > 0) {
                TestSnapshot.take(store.snapshots(), snapshot, TestSnapshot.content(1, 100));
            }
        }
        files.clear();
        files.putAll(disk.files());
        segments.clear();
        files.keySet().stream().filter(path -> path.toString().endsWith(".log")).forEach(segments::add);
        assertThat(segments).hasSizeGreaterThan(3);
    }

    /** Overwrites the records of these entries, from the start of their first sector. */
    private MemoryDisk without(LogEntry... lost) throws IOException {
        NavigableMap<Path, byte[]> corrupted = new TreeMap<>(files);
        for (LogEntry entry : lost) {
            Map.Entry<Path, Frame.Listed> body = locate(entry);
            byte[] bytes = Objects.requireNonNull(corrupted.get(body.getKey())).clone();
            int from = (int) body.getValue().offset() / SECTOR_BYTES * SECTOR_BYTES;
            Arrays.fill(bytes, from, (int) body.getValue().endOffset(), (byte) 0x5a);
            assertThat(bytes).isNotEqualTo(files.get(body.getKey()));
            corrupted.put(body.getKey(), bytes);
        }
        return MemoryDisk.holding(corrupted);
    }

    /** Flips a bit in the last byte of the entry's record. */
    private void flipIn(MemoryDisk disk, LogEntry entry) throws IOException {
        Map.Entry<Path, Frame.Listed> body = locate(entry);
        disk.flip(body.getKey(), body.getValue().endOffset() - 1, 1);
    }

    private Map.Entry<Path, Frame.Listed> locate(LogEntry entry) throws IOException {
        return new TestLog.Stored(files, List.of()).locate(entry.index());
    }

    private static LogRepair scan(MemoryDisk disk) throws IOException {
        return OfflineLogRepair.scan(disk, TestLog.DIRECTORY, LogModel.GROUP, TestLog.options());
    }

    /** Runs the repair. Returns false if the leader has compacted the requested entries. */
    private boolean repair(LogRepair repair, List<LogEntry> leader, long leaderBase) throws IOException {
        for (LogRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
            fetches++;
            assertThat(fetches).isLessThan(100);
            long from = missing.firstIndex();
            if (from <= leaderBase) {
                return false;
            }
            if (missing.isForLeader()
                    || !repair.put(termAt(leader, from - 1), part(leader, from, missing.lastIndex()))) {
                suffixFetches++;
                from = Math.min(from, leader.size() + 1L);
                assertThat(repair.replace(from, termAt(leader, from - 1), part(leader, from, missing.endIndex())))
                        .isTrue();
            }
        }
        return true;
    }

    private static long termAt(List<LogEntry> log, long index) {
        return index == 0 || index > log.size() ? 0 : log.get((int) index - 1).term();
    }

    private static List<LogEntry> part(List<LogEntry> log, long from, long to) {
        return from > log.size() ? List.of() : log.subList((int) from - 1, (int) Math.min(to, log.size()));
    }

    private static List<LogEntry> leaderThatDivergesAfter(long common, long last) {
        List<LogEntry> leader = new ArrayList<>(ENTRIES.subList(0, (int) common));
        leader.addAll(LogStoreContract.entries(common + 1, last, 2, 700));
        return leader;
    }

    /** Asserts that the disk holds this log, except for compacted entries. */
    private static void assertLog(MemoryDisk disk, List<LogEntry> log) throws IOException {
        try (LogStore store = TestLog.open(disk)) {
            long base = store.baseIndex();
            assertThat(store.read(base + 1, Long.MAX_VALUE, Integer.MAX_VALUE))
                    .isEqualTo(part(log, base + 1, log.size()));
            assertThat(store.lastIndex()).isEqualTo(log.size());
        }
    }

    @Test
    void log_that_diverges_before_the_corruption_is_replaced_by_the_leaders() throws IOException {
        store(ENTRIES, SnapshotPoint.NONE);
        for (int common = 0; common < COUNT; common += Sweep.step(1)) {
            for (int lost : new int[] {common + 1, (common + COUNT + 1) / 2, COUNT}) {
                for (int last : new int[] {common + 1, 20, 50}) {
                    if (last > common && lost > common) {
                        MemoryDisk disk = without(ENTRIES.get(lost - 1));
                        List<LogEntry> leader = leaderThatDivergesAfter(common, last);
                        fetches = 0;
                        assertThat(repair(scan(disk), leader, 0)).isTrue();
                        boolean isEndLost = lost == COUNT;
                        assertLog(disk, part(leader, 1, isEndLost ? last : COUNT));
                    }
                }
            }
        }
    }

    @Test
    void new_segment_header_has_the_configuration_of_a_repaired_entry() throws IOException {
        Configuration two =
                Configuration.of(new Server(new MemberId(1, 2), "a:1"), new Server(new MemberId(3, 4), "b:1"));
        for (int at = 20; at < COUNT; at++) { // both in one segment, or not
            LogEntry configuration = LogStoreContract.entry(at, 1, two);
            List<LogEntry> entries = new ArrayList<>(ENTRIES);
            entries.set(at - 1, configuration);
            store(entries, SnapshotPoint.NONE);
            List<LogEntry> leader = new ArrayList<>(entries.subList(0, at));
            leader.addAll(LogStoreContract.entries(at + 1L, COUNT, 2, 700));
            MemoryDisk disk = without(configuration); // with all of its frame
            flipIn(disk, entries.get(at)); // the record alone

            fetches = 0;
            assertThat(repair(scan(disk), leader, 0)).isTrue();

            assertLog(disk, leader);
            Path newest = disk.files().descendingKeySet().stream()
                    .filter(path -> path.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
            long sequence = Long.parseLong(String.valueOf(newest.getFileName()).substring(0, 16), 16);
            assertThat(SegmentHeader.read(disk.open(newest), newest, LogModel.GROUP, sequence)
                            .header()
                            .configuration())
                    .isEqualTo(configuration);
        }
    }

    /** Such a header is written if the log's suffix is replaced before a corrupt configuration entry is repaired. */
    @Test
    void snapshot_configuration_overrides_an_older_segment_header() throws IOException {
        SnapshotPoint point = TestSnapshot.point(20, 1); // with a configuration that no entry and no header has
        store(ENTRIES, point);
        MemoryDisk disk = MemoryDisk.holding(files);
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.compact(20)).isGreaterThan(point.configuration().index());
        }
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.recoveredLog().configurations()).containsExactly(point.configuration());
        }
    }

    /** Entries that the snapshot covers are not fetched. */
    @Test
    void corruption_that_a_snapshot_covers_is_compacted() throws IOException {
        for (int covered = 1; covered <= COUNT; covered++) {
            store(ENTRIES, TestSnapshot.point(covered, 1));
            for (int lost = 1; lost <= covered; lost += Sweep.step(3)) {
                MemoryDisk disk = without(ENTRIES.get(lost - 1));
                fetches = 0;
                assertThat(repair(scan(disk), ENTRIES, 0)).isTrue();
                assertThat(fetches).as("%s of %s", lost, covered).isLessThanOrEqualTo(lost == COUNT ? 1 : 0);
                assertLog(disk, ENTRIES);
            }
        }
    }

    /** If corruption spans the snapshot's index, peers need only have the entries after that index. */
    @Test
    void corruption_across_the_snapshot_index_is_repaired_only_after_that_index() throws IOException {
        int across = 0;
        for (int covered = 1; covered < COUNT - 4; covered++) {
            store(ENTRIES, TestSnapshot.point(covered, 1));
            MemoryDisk disk = without(ENTRIES.get(covered - 1), ENTRIES.get(covered), ENTRIES.get(covered + 2));
            LogRepair repair = scan(disk);
            fetches = 0;
            if (!repair(repair, ENTRIES, covered)) {
                across++;
                assertThat(repair.isGone(covered)).isTrue();
                assertThat(repair(repair, ENTRIES, covered)).isTrue();
            }
            assertThat(suffixFetches).isZero();
            assertLog(disk, ENTRIES);
        }
        assertThat(across).isGreaterThan(COUNT / 2);
    }

    /** The logs can be compared from an index that both have committed. The peer has compacted the earlier entries. */
    @Test
    void lost_truncation_is_repaired_from_a_compacted_peer() throws IOException {
        LogOptions large = TestLog.options().withSegmentBytes(64 << 10);
        List<LogEntry> later = LogStoreContract.entries(21, 28, 2, 900);
        MemoryDisk written = new MemoryDisk();
        try (LogStore store = TestLog.create(written, large, format)) {
            store.write(List.of(LogStoreContract.term(2, null), LogStoreContract.append(ENTRIES)));
            store.write(List.of(LogStoreContract.replace(21, later.subList(0, 7))));
            store.write(List.of(LogStoreContract.append(later.subList(7, 8))));
            TestSnapshot.take(store.snapshots(), TestSnapshot.point(15, 1), TestSnapshot.content(1, 100));
        }
        files.putAll(written.files());
        Path only = TestLog.LOG.resolve("0000000000000001.log");
        byte[] bytes = written.bytes(only);
        int from = (int) locate(ENTRIES.get(COUNT - 1)).getValue().endOffset();
        Arrays.fill(
                bytes, (from + 7) & -8, (int) locate(later.get(6)).getValue().endOffset(), (byte) 0x5a);
        files.put(only, bytes);
        MemoryDisk disk = MemoryDisk.holding(files);
        List<LogEntry> other = new ArrayList<>(ENTRIES.subList(0, 20));
        other.addAll(later);

        assertThat(repair(scan(disk), other, 15)).isTrue();

        assertLog(disk, other);
    }

    @Test
    void entries_that_the_leader_compacted_are_replaced_by_its_snapshot() throws IOException {
        for (int common : new int[] {10, COUNT}) {
            for (int lost = 1; lost <= COUNT; lost += 2) {
                for (int compacted : new int[] {lost, 17, 40}) {
                    store(ENTRIES, SnapshotPoint.NONE);
                    MemoryDisk disk = without(ENTRIES.get(lost - 1));
                    List<LogEntry> leader = leaderThatDivergesAfter(common, 45);
                    LogRepair repair = scan(disk);
                    fetches = 0;
                    if (!repair(repair, leader, compacted)) {
                        SnapshotPoint point = TestSnapshot.point(compacted, termAt(leader, compacted));
                        assertThat(repair.isGone(1)).isFalse();
                        install(repair, TestSnapshot.of(point, TestSnapshot.content(2, 300), 2));
                        assertThat(repair.isGone(1)).isTrue();
                        assertThat(repair.isGone(compacted + 1L)).isFalse(); // that would need a later snapshot
                        assertThat(repair(repair, leader, compacted)).isTrue();
                    }
                    repair.close();
                    assertKeepsCommonPrefix(disk, leader, common);
                }
            }
        }
    }

    /** The configuration was appended locally and never committed. */
    @Test
    void truncated_configuration_does_not_reappear_after_a_repair() throws IOException {
        List<LogEntry> entries = new ArrayList<>(ENTRIES);
        entries.set(27, LogStoreContract.entry(28, 1, Configuration.of(new Server(new MemberId(1, 2), "a:1"))));
        store(entries, SnapshotPoint.NONE);
        MemoryDisk disk = without(entries.get(COUNT - 1));
        List<LogEntry> leader = leaderThatDivergesAfter(10, 45);
        SnapshotPoint point = TestSnapshot.point(40, 2);
        LogRepair repair = scan(disk);
        assertThat(repair(repair, leader, 40)).isFalse();
        install(repair, TestSnapshot.of(point, TestSnapshot.content(2, 300), 2));
        assertThat(repair.isGone(1)).isTrue();
        assertThat(repair(repair, leader, 40)).isTrue();
        repair.close();
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.recoveredLog().configurations()).containsExactly(point.configuration());
        }
    }

    /** The local log no longer has the covered entries. The peer has only its own snapshot and the entries after it. */
    @Test
    void corrupt_required_snapshot_is_fetched_with_the_entries_after_it() throws IOException {
        store(ENTRIES, TestSnapshot.point(20, 1));
        for (int other : new int[] {2, 13, 20, 25}) {
            MemoryDisk disk = MemoryDisk.holding(files);
            try (LogStore store = TestLog.open(disk)) {
                assertThat(store.compact(20)).isGreaterThan(13);
            }
            disk.flip(TestLog.DIRECTORY.resolve("snapshots/0000000000000014-0000000000000001.snapshot"), 50, 1);
            assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(CorruptLogException.class);

            assertRepairedFromSnapshot(other, disk);
            try (LogStore store = TestLog.open(disk)) {
                assertThat(store.recoveredLog().snapshot()).isEqualTo(TestSnapshot.point(other, 1));
            }
        }
    }

    /** No segment ever preceded the snapshot: the member had just joined, or was far behind. */
    @Test
    void corrupt_initial_snapshot_is_fetched_with_the_entries_after_it() throws IOException {
        Path snapshot = TestLog.DIRECTORY.resolve("snapshots/0000000000000014-0000000000000001.snapshot");
        for (int other : new int[] {2, 13, 19, 20, 25}) {
            MemoryDisk empty = new MemoryDisk();
            try (LogStore store = TestLog.create(empty, TestLog.options(), format)) {
                store.write(List.of(LogStoreContract.term(1, null)));
            }
            NavigableMap<Path, byte[]> stored = new TreeMap<>(empty.files());
            stored.put(
                    snapshot,
                    TestSnapshot.of(TestSnapshot.point(20, 1), TestSnapshot.content(1, 300), 1)
                            .file());
            MemoryDisk disk = MemoryDisk.holding(stored);
            try (LogStore store = TestLog.open(disk)) {
                assertThat(store.baseIndex()).isEqualTo(20);
                store.write(List.of(LogStoreContract.append(ENTRIES.subList(20, COUNT))));
            }
            disk.flip(snapshot, 50, 1);
            assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(CorruptLogException.class);

            assertRepairedFromSnapshot(other, disk);
        }
    }

    /** The entries that only the snapshot covered cannot get a segment of their own, because none precedes segment 1. */
    @Test
    void corrupt_snapshot_is_replaced_after_a_repair_has_compacted_the_first_segment() throws IOException {
        for (boolean isSealed : new boolean[] {true, false}) {
            for (int other : new int[] {1, 2, 3, 25}) {
                assertRepairedFromSnapshot(other, withoutSnapshotBeforeFirstSegment(isSealed));
            }

            MemoryDisk disk = withoutSnapshotBeforeFirstSegment(isSealed);
            fetches = 0;
            assertThat(repair(scan(disk), ENTRIES, 0)).isTrue();
            assertThat(OfflineLogRepairTest.readAll(disk)).isEqualTo(ENTRIES);
        }
    }

    /** After the crash, the peer has compacted its log, so the original first segment may be usable again. */
    @Test
    void crash_while_a_compacted_first_segment_is_rebuilt_leaves_a_repairable_log() throws IOException {
        int crashes = 0;
        for (int operation = 1; operation <= 30; operation++) {
            for (boolean isSealed : new boolean[] {true, false}) {
                MemoryDisk disk = MemoryDisk.holding(
                        withoutSnapshotBeforeFirstSegment(isSealed).files());
                disk.dieAtOperation(operation);
                fetches = 0;
                try {
                    repair(scan(disk), ENTRIES, 0);
                } catch (IOException e) {
                    assertThat(disk.isDead()).isTrue();
                    crashes++;
                }
                disk.crash(operation);

                try (LogRepair repair = scan(disk)) {
                    install(repair, TestSnapshot.of(TestSnapshot.point(2, 1), TestSnapshot.content(2, 300), 2));
                    assertThat(repair.isGone(1)).isTrue();
                    assertThat(repair(repair, ENTRIES, 2)).isTrue();
                }
                assertLog(disk, ENTRIES);
            }
        }
        assertThat(crashes).isGreaterThan(10);
    }

    /** Returns a log whose first segment starts after entry 2, and whose snapshot of that entry is corrupt. */
    private MemoryDisk withoutSnapshotBeforeFirstSegment(boolean isSealed) throws IOException {
        LogOptions options = isSealed ? TestLog.options() : TestLog.options().withSegmentBytes(64 << 10);
        MemoryDisk written = new MemoryDisk();
        try (LogStore store = TestLog.create(written, options, format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : ENTRIES) {
                store.write(List.of(LogStoreContract.append(List.of(entry))));
            }
            TestSnapshot.take(store.snapshots(), TestSnapshot.point(2, 1), TestSnapshot.content(1, 100));
        }
        files.clear();
        files.putAll(written.files());
        MemoryDisk disk = without(ENTRIES.get(0));
        // The options of each scan generate the same salts, and a later repair must not repeat this one's.
        LogOptions otherSalts = options.withRandom(new SplittableRandom(6));
        assertThat(OfflineLogRepair.scan(disk, TestLog.DIRECTORY, LogModel.GROUP, otherSalts)
                        .next())
                .isNull();
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.baseIndex()).isEqualTo(2);
        }
        assertThat(disk.files()).containsKey(TestLog.LOG.resolve("0000000000000001.log"));
        assertThat(disk.exists(TestLog.LOG.resolve("0000000000000002.log"))).isEqualTo(isSealed);

        disk.flip(TestLog.DIRECTORY.resolve("snapshots/0000000000000002-0000000000000001.snapshot"), 50, 1);
        assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(CorruptLogException.class);
        return disk;
    }

    private void assertRepairedFromSnapshot(int index, MemoryDisk disk) throws IOException {
        LogRepair repair = scan(disk);
        fetches = 0;
        assertThat(repair(repair, ENTRIES, index)).isFalse();
        assertThat(repair.isGone(1)).isFalse();
        install(repair, TestSnapshot.of(TestSnapshot.point(index, 1), TestSnapshot.content(2, 300), 2));
        assertThat(repair(repair, ENTRIES, index)).isTrue();
        repair.close();
        assertLog(disk, ENTRIES);
    }

    private static void install(LogRepair repair, TestSnapshot incoming) throws IOException {
        try (SnapshotStore.Transfer transfer = repair.receive(incoming.snapshot())) {
            transfer.append(ByteBuffer.wrap(incoming.file()));
            repair.install(transfer.complete());
        }
    }

    /** The repair may leave divergent entries. The leader replaces them once the member runs. */
    private static void assertKeepsCommonPrefix(MemoryDisk disk, List<LogEntry> leader, long common)
            throws IOException {
        try (LogStore store = TestLog.open(disk)) {
            long base = store.baseIndex();
            long last = store.lastIndex();
            assertThat(last).isGreaterThanOrEqualTo(common);
            assertThat(store.read(base + 1, Long.MAX_VALUE, Integer.MAX_VALUE))
                    .isIn(part(leader, base + 1, last), part(ENTRIES, base + 1, last));
        }
    }
}
