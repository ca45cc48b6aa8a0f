package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogRepair;
import dev.pando.storage.LogStore;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.Sweep;
import dev.pando.storage.snapshot.Made;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Logs whose damage can't just be put back: the leader has other entries there, or none any more. */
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

    /** How often the leader was asked. */
    private int asked;

    /** How often it was asked for all that follows. */
    private int askedLeader;

    private void store(List<LogEntry> entries, SnapshotPoint snapshot) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = Damage.create(disk, Damage.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : entries) {
                long committed = Math.min(entry.index(), snapshot.index());
                store.write(List.of(new Ready.Persist(null, 0, List.of(entry), committed)));
            }
            if (snapshot.index() > 0) {
                Made.take(store.snapshots(), snapshot, Made.content(1, 100));
            }
        }
        files.clear();
        files.putAll(disk.files());
        segments.clear();
        files.keySet().stream().filter(path -> path.toString().endsWith(".log")).forEach(segments::add);
        assertThat(segments).hasSizeGreaterThan(3);
    }

    /** The records of these entries can't be read any more, nor what is in the same sectors. */
    private MemoryDisk without(LogEntry... lost) throws IOException {
        NavigableMap<Path, byte[]> damaged = new TreeMap<>(files);
        for (LogEntry entry : lost) {
            Map.Entry<Path, Frame.Listed> body = locate(entry);
            byte[] bytes = Objects.requireNonNull(damaged.get(body.getKey())).clone();
            int from = (int) body.getValue().offset() / SECTOR_BYTES * SECTOR_BYTES;
            Arrays.fill(bytes, from, (int) body.getValue().endOffset(), (byte) 0x5a);
            damaged.put(body.getKey(), bytes);
        }
        assertThat(damaged).isNotEqualTo(files);
        return MemoryDisk.holding(damaged);
    }

    /** The last byte of its record is another. */
    private void flipIn(MemoryDisk disk, LogEntry entry) throws IOException {
        Map.Entry<Path, Frame.Listed> body = locate(entry);
        disk.flip(body.getKey(), body.getValue().endOffset() - 1, 1);
    }

    private Map.Entry<Path, Frame.Listed> locate(LogEntry entry) throws IOException {
        return new Damage.Stored(files, List.of()).locate(entry.index());
    }

    private static LogRepair examine(MemoryDisk disk) throws IOException {
        return OfflineLogRepair.scan(disk, Damage.DIRECTORY, LogModel.GROUP, Damage.options());
    }

    /** @return false if the leader has dropped what is asked for */
    private boolean repair(LogRepair repair, List<LogEntry> leader, long leaderBase) throws IOException {
        for (LogRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
            asked++;
            assertThat(asked).isLessThan(100);
            long from = missing.firstIndex();
            if (from <= leaderBase) {
                return false;
            }
            if (missing.isForLeader()
                    || !repair.put(termAt(leader, from - 1), part(leader, from, missing.lastIndex()))) {
                askedLeader++;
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

    private static List<LogEntry> leaderThatPartsAfter(long common, long last) {
        List<LogEntry> leader = new ArrayList<>(ENTRIES.subList(0, (int) common));
        leader.addAll(LogStoreContract.entries(common + 1, last, 2, 700));
        return leader;
    }

    /** All entries but those that a snapshot has taken the place of. */
    private static void isNow(MemoryDisk disk, List<LogEntry> log) throws IOException {
        try (LogStore store = Damage.open(disk)) {
            long base = store.baseIndex();
            assertThat(store.read(base + 1, Long.MAX_VALUE, Integer.MAX_VALUE))
                    .isEqualTo(part(log, base + 1, log.size()));
            assertThat(store.lastIndex()).isEqualTo(log.size());
        }
    }

    @Test
    void a_log_that_parts_from_the_leaders_long_before_the_damage_becomes_the_leaders() throws IOException {
        store(ENTRIES, SnapshotPoint.NONE);
        for (int common = 0; common < COUNT; common += Sweep.step(1)) {
            for (int lost : new int[] {common + 1, (common + COUNT + 1) / 2, COUNT}) {
                for (int last : new int[] {common + 1, 20, 50}) {
                    if (last > common && lost > common) {
                        MemoryDisk disk = without(ENTRIES.get(lost - 1));
                        List<LogEntry> leader = leaderThatPartsAfter(common, last);
                        asked = 0;
                        assertThat(repair(examine(disk), leader, 0)).isTrue();
                        boolean isEndLost = lost == COUNT;
                        isNow(disk, part(leader, 1, isEndLost ? last : COUNT));
                    }
                }
            }
        }
    }

    @Test
    void a_new_segment_knows_a_configuration_that_was_lost_with_its_entry() throws IOException {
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

            asked = 0;
            assertThat(repair(examine(disk), leader, 0)).isTrue();

            isNow(disk, leader);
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

    /** Such a header is written where an entry with a configuration is damaged, and the log's end was replaced before that was mended. */
    @Test
    void a_log_that_begins_with_a_header_of_an_older_configuration_has_the_snapshots() throws IOException {
        SnapshotPoint point = Made.point(20, 1); // with a configuration that no entry and no header has
        store(ENTRIES, point);
        MemoryDisk disk = MemoryDisk.holding(files);
        try (LogStore store = Damage.open(disk)) {
            assertThat(store.compact(20)).isGreaterThan(point.configuration().index());
        }
        try (LogStore store = Damage.open(disk)) {
            assertThat(store.recoveredLog().configurations()).containsExactly(point.configuration());
        }
    }

    /** Nobody is asked for what nobody needs. */
    @Test
    void damage_that_a_snapshot_stands_for_is_dropped() throws IOException {
        for (int covered = 1; covered <= COUNT; covered++) {
            store(ENTRIES, Made.point(covered, 1));
            for (int lost = 1; lost <= covered; lost += Sweep.step(3)) {
                MemoryDisk disk = without(ENTRIES.get(lost - 1));
                asked = 0;
                assertThat(repair(examine(disk), ENTRIES, 0)).isTrue();
                assertThat(asked).as("%s of %s", lost, covered).isLessThanOrEqualTo(lost == COUNT ? 1 : 0);
                isNow(disk, ENTRIES);
            }
        }
    }

    /** Of damage on both sides of a snapshot others need only have what comes after it; and other damage is mended before. */
    @Test
    void damage_that_begins_in_what_the_others_have_dropped_is_put_back_after_the_snapshot() throws IOException {
        int across = 0;
        for (int covered = 1; covered < COUNT - 4; covered++) {
            store(ENTRIES, Made.point(covered, 1));
            MemoryDisk disk = without(ENTRIES.get(covered - 1), ENTRIES.get(covered), ENTRIES.get(covered + 2));
            LogRepair repair = examine(disk);
            asked = 0;
            if (!repair(repair, ENTRIES, covered)) {
                across++;
                assertThat(repair.isGone(covered)).isTrue();
                assertThat(repair(repair, ENTRIES, covered)).isTrue();
            }
            assertThat(askedLeader).isZero();
            isNow(disk, ENTRIES);
        }
        assertThat(across).isGreaterThan(COUNT / 2);
    }

    /** What both have to have committed is enough to compare the logs by: the other one has nothing before it. */
    @Test
    void a_cut_that_was_lost_is_found_without_what_the_others_have_dropped() throws IOException {
        LogOptions large = Damage.options().withSegmentBytes(64 << 10);
        List<LogEntry> later = LogStoreContract.entries(21, 28, 2, 900);
        MemoryDisk written = new MemoryDisk();
        try (LogStore store = Damage.create(written, large, format)) {
            store.write(List.of(LogStoreContract.term(2, null), LogStoreContract.append(ENTRIES)));
            store.write(List.of(LogStoreContract.replace(21, later.subList(0, 7))));
            store.write(List.of(LogStoreContract.append(later.subList(7, 8))));
            Made.take(store.snapshots(), Made.point(15, 1), Made.content(1, 100));
        }
        files.putAll(written.files());
        Path only = Damage.LOG.resolve("0000000000000001.log");
        byte[] bytes = written.bytes(only);
        int from = (int) locate(ENTRIES.get(COUNT - 1)).getValue().endOffset();
        Arrays.fill(
                bytes, (from + 7) & -8, (int) locate(later.get(6)).getValue().endOffset(), (byte) 0x5a);
        files.put(only, bytes);
        MemoryDisk disk = MemoryDisk.holding(files);
        List<LogEntry> other = new ArrayList<>(ENTRIES.subList(0, 20));
        other.addAll(later);

        assertThat(repair(examine(disk), other, 15)).isTrue();

        isNow(disk, other);
    }

    @Test
    void what_the_leader_has_dropped_its_snapshot_stands_for() throws IOException {
        for (int common : new int[] {10, COUNT}) {
            for (int lost = 1; lost <= COUNT; lost += 2) {
                for (int dropped : new int[] {lost, 17, 40}) {
                    store(ENTRIES, SnapshotPoint.NONE);
                    MemoryDisk disk = without(ENTRIES.get(lost - 1));
                    List<LogEntry> leader = leaderThatPartsAfter(common, 45);
                    LogRepair repair = examine(disk);
                    asked = 0;
                    if (!repair(repair, leader, dropped)) {
                        SnapshotPoint point = Made.point(dropped, termAt(leader, dropped));
                        assertThat(repair.isGone(1)).isFalse();
                        install(repair, Made.of(point, Made.content(2, 300), 2));
                        assertThat(repair.isGone(1)).isTrue();
                        assertThat(repair.isGone(dropped + 1L)).isFalse(); // then a later one is needed
                        assertThat(repair(repair, leader, dropped)).isTrue();
                    }
                    repair.close();
                    hasWhatMayBeCommitted(disk, leader, common);
                }
            }
        }
    }

    /** It had been appended here and was never committed. */
    @Test
    void a_configuration_that_was_cut_does_not_come_back_with_the_leaders_log() throws IOException {
        List<LogEntry> entries = new ArrayList<>(ENTRIES);
        entries.set(27, LogStoreContract.entry(28, 1, Configuration.of(new Server(new MemberId(1, 2), "a:1"))));
        store(entries, SnapshotPoint.NONE);
        MemoryDisk disk = without(entries.get(COUNT - 1));
        List<LogEntry> leader = leaderThatPartsAfter(10, 45);
        SnapshotPoint point = Made.point(40, 2);
        LogRepair repair = examine(disk);
        assertThat(repair(repair, leader, 40)).isFalse();
        install(repair, Made.of(point, Made.content(2, 300), 2));
        assertThat(repair.isGone(1)).isTrue();
        assertThat(repair(repair, leader, 40)).isTrue();
        repair.close();
        try (LogStore store = Damage.open(disk)) {
            assertThat(store.recoveredLog().configurations()).containsExactly(point.configuration());
        }
    }

    /** What it stood for is nowhere else here. The others have dropped it, too, but for what came after the entry that their snapshot ends with. */
    @Test
    void a_damaged_snapshot_that_the_log_needs_is_fetched_with_what_came_after_it() throws IOException {
        store(ENTRIES, Made.point(20, 1));
        for (int other : new int[] {2, 13, 20, 25}) {
            MemoryDisk disk = MemoryDisk.holding(files);
            try (LogStore store = Damage.open(disk)) {
                assertThat(store.compact(20)).isGreaterThan(13);
            }
            disk.flip(Damage.DIRECTORY.resolve("snapshots/0000000000000014-0000000000000001.snapshot"), 50, 1);
            assertThatThrownBy(() -> Damage.open(disk)).isInstanceOf(CorruptLogException.class);

            isMendedWithASnapshotOf(other, disk);
            try (LogStore store = Damage.open(disk)) {
                assertThat(store.recoveredLog().snapshot()).isEqualTo(Made.point(other, 1));
            }
        }
    }

    /** No segment was ever before it: the member had joined, or was far behind. */
    @Test
    void a_damaged_snapshot_that_the_log_began_with_is_fetched_with_what_came_after_it() throws IOException {
        Path snapshot = Damage.DIRECTORY.resolve("snapshots/0000000000000014-0000000000000001.snapshot");
        for (int other : new int[] {2, 13, 19, 20, 25}) {
            MemoryDisk empty = new MemoryDisk();
            try (LogStore store = Damage.create(empty, Damage.options(), format)) {
                store.write(List.of(LogStoreContract.term(1, null)));
            }
            NavigableMap<Path, byte[]> stored = new TreeMap<>(empty.files());
            stored.put(
                    snapshot,
                    Made.of(Made.point(20, 1), Made.content(1, 300), 1).file());
            MemoryDisk disk = MemoryDisk.holding(stored);
            try (LogStore store = Damage.open(disk)) {
                assertThat(store.baseIndex()).isEqualTo(20);
                store.write(List.of(LogStoreContract.append(ENTRIES.subList(20, COUNT))));
            }
            disk.flip(snapshot, 50, 1);
            assertThatThrownBy(() -> Damage.open(disk)).isInstanceOf(CorruptLogException.class);

            isMendedWithASnapshotOf(other, disk);
        }
    }

    private void isMendedWithASnapshotOf(int index, MemoryDisk disk) throws IOException {
        LogRepair repair = examine(disk);
        asked = 0;
        assertThat(repair(repair, ENTRIES, index)).isFalse();
        assertThat(repair.isGone(1)).isFalse();
        install(repair, Made.of(Made.point(index, 1), Made.content(2, 300), 2));
        assertThat(repair(repair, ENTRIES, index)).isTrue();
        repair.close();
        isNow(disk, ENTRIES);
    }

    private static void install(LogRepair repair, Made made) throws IOException {
        try (SnapshotStore.Transfer transfer = repair.receive(made.snapshot())) {
            transfer.append(ByteBuffer.wrap(made.file()));
            repair.install(transfer.complete());
        }
    }

    /** What the leader has not replaced is as it was: that is for the leader to do when the member runs. */
    private static void hasWhatMayBeCommitted(MemoryDisk disk, List<LogEntry> leader, long common) throws IOException {
        try (LogStore store = Damage.open(disk)) {
            long base = store.baseIndex();
            long last = store.lastIndex();
            assertThat(last).isGreaterThanOrEqualTo(common);
            assertThat(store.read(base + 1, Long.MAX_VALUE, Integer.MAX_VALUE))
                    .isIn(part(leader, base + 1, last), part(ENTRIES, base + 1, last));
        }
    }
}
