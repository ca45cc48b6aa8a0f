package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A scrub detects corruption in an open log, and the log is repaired while it stays in use. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("extended")
class LiveRepairTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    /** Returns the first corruption that a scrub finds, or null. */
    private static @Nullable CorruptLogException corruptionIn(LogStore store) throws IOException {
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

    /** Repairs the log, and returns the number of fetches from peers. */
    private static int repairFrom(LogStore store, CorruptLogException corruption, List<LogEntry> entries)
            throws IOException {
        LiveRepair repair = store.repair(corruption);
        int fetches = 0;
        for (LiveRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
            fetches++;
            assertThat(repair.put(entries.subList((int) missing.firstIndex() - 1, (int) missing.lastIndex())))
                    .as("%s", missing)
                    .isTrue();
        }
        return fetches;
    }

    private static void assertIntact(TestLog.Stored stored, MemoryDisk disk, LogStore store, String where)
            throws IOException {
        assertThat(LogModel.readAll(store)).as(where).isEqualTo(stored.entries());
        assertThat(corruptionIn(store)).as(where).isNull();
        store.close();
        try (LogStore again = TestLog.open(disk)) {
            assertThat(LogModel.readAll(again)).as(where).isEqualTo(stored.entries());
        }
    }

    private static List<Path> sealed(TestLog.Stored stored) {
        return stored.segments().subList(0, stored.segments().size() - 1);
    }

    @Test
    void any_flipped_bit_in_a_sealed_segment_is_detected_and_repaired() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        int withoutPeers = 0;
        int withPeers = 0;
        for (Path path : sealed(stored)) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += Sweep.step(11)) {
                MemoryDisk disk = stored.disk();
                LogStore store = TestLog.open(disk);
                disk.flip(path, at, 1 << (at % 8));
                CorruptLogException corruption = corruptionIn(store);
                if (corruption != null) {
                    assertThat(corruption.file()).isEqualTo(path);
                    if (repairFrom(store, corruption, stored.entries()) == 0) {
                        withoutPeers++;
                    } else {
                        withPeers++;
                    }
                }
                assertIntact(stored, disk, store, path + " at " + at);
            }
        }
        assertThat(withoutPeers).isGreaterThan(Sweep.count(80));
        assertThat(withPeers).isGreaterThan(Sweep.count(80));
    }

    /** A read either returns the entries that were written or reports the corruption. */
    @Test
    void any_lost_block_is_repaired_and_never_read_as_entries() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path path : sealed(stored)) {
            for (int sectors : new int[] {1, 2, 4}) {
                for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += sectors * 512) {
                    MemoryDisk disk = stored.disk();
                    LogStore store = TestLog.open(disk);
                    overwrite(disk, path, at, sectors * 512);
                    CorruptLogException corruption = corruptionIn(store);
                    for (LogEntry entry : stored.entries()) {
                        corruption = readOrCorruption(store, entry, corruption);
                    }
                    if (corruption != null) {
                        store.repair(corruption).next();
                        // reads again, now using the result of the repair's scan
                        for (LogEntry entry : stored.entries()) {
                            readOrCorruption(store, entry, corruption);
                        }
                        repairFrom(store, corruption, stored.entries());
                    }
                    assertIntact(stored, disk, store, path + " " + sectors + " at " + at);
                }
            }
            MemoryDisk disk = stored.disk();
            LogStore store = TestLog.open(disk);
            disk.loseBlock(path, SegmentHeader.BLOCK_BYTES);
            repairFrom(store, assertCorrupt(store), stored.entries());
            assertIntact(stored, disk, store, path + " lost");
        }
    }

    private static CorruptLogException assertCorrupt(LogStore store) throws IOException {
        CorruptLogException corruption = corruptionIn(store);
        assertThat(corruption).isNotNull();
        return java.util.Objects.requireNonNull(corruption);
    }

    private static @Nullable CorruptLogException readOrCorruption(
            LogStore store, LogEntry entry, @Nullable CorruptLogException before) throws IOException {
        try {
            assertThat(store.read(entry.index(), entry.index(), 1)).containsExactly(entry);
            return before;
        } catch (CorruptLogException e) {
            return e;
        }
    }

    private static void overwrite(MemoryDisk disk, Path path, int at, int length) throws IOException {
        byte[] garbage = new byte[length];
        Arrays.fill(garbage, (byte) 0x5a);
        try (Disk.File file = disk.open(path)) {
            file.write(java.nio.ByteBuffer.wrap(garbage), at);
            file.sync();
        }
    }

    /** The frame that truncated the log is lost. The truncated entries then look valid, but no read may return them. */
    @Test
    void truncated_entries_do_not_reappear_when_the_truncating_frame_is_lost() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options(), format)) {
            store.write(List.of(LogStoreContract.term(2, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 10, 1, 40))));
            int from = (int) store.logBytes();
            store.write(List.of(LogStoreContract.replace(6, LogStoreContract.entries(6, 12, 2, 40))));
            int to = (int) store.logBytes();
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(13, 40, 2, 300))));
            List<LogEntry> entries = LogModel.readAll(store);
            overwrite(disk, SegmentNames.log(TestLog.LOG, 1), from, to - from);

            CorruptLogException corruption = assertCorrupt(store);
            assertThat(store.repair(corruption).next()).isEqualTo(new LiveRepair.Missing(6, 12));
            for (LogEntry entry : entries) {
                CorruptLogException failure = readOrCorruption(store, entry, null);
                assertThat(failure != null).as("%s", entry).isEqualTo(6 <= entry.index() && entry.index() <= 12);
            }
            repairFrom(store, corruption, entries);
            assertThat(LogModel.readAll(store)).isEqualTo(entries);
        }
    }

    @Test
    void corrupt_record_is_not_fetched_if_a_lost_frame_truncated_it() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options(), format)) {
            store.write(List.of(LogStoreContract.term(2, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 10, 1, 40))));
            int from = (int) store.logBytes() - 20;
            store.write(List.of(LogStoreContract.replace(6, LogStoreContract.entries(6, 12, 2, 40))));
            int to = (int) store.logBytes();
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(13, 40, 2, 300))));
            List<LogEntry> entries = LogModel.readAll(store);
            overwrite(disk, SegmentNames.log(TestLog.LOG, 1), from, to - from);

            assertThat(repairFrom(store, assertCorrupt(store), entries)).isOne();

            assertIntact(new TestLog.Stored(disk.files(), entries), disk, store, "repaired");
        }
    }

    @Test
    void repair_rejects_conflicting_or_incomplete_entries() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = stored.disk();
        try (LogStore store = TestLog.open(disk)) {
            overwrite(disk, stored.segments().get(1), SegmentHeader.BLOCK_BYTES, 2048);
            LiveRepair repair = store.repair(assertCorrupt(store));
            LiveRepair.Missing missing = java.util.Objects.requireNonNull(repair.next());
            List<LogEntry> right = stored.entries().subList((int) missing.firstIndex() - 1, (int) missing.lastIndex());
            List<LogEntry> others = new ArrayList<>(right);
            LogEntry last = right.get(right.size() - 1);
            others.set(right.size() - 1, LogStoreContract.entry(last.index(), last.term() + 1, last.payloadLength()));

            assertThat(repair.put(others)).isFalse();
            assertThat(repair.put(right.subList(1, right.size()))).isFalse();
            assertThat(repair.put(List.of())).isFalse();
            assertThat(repair.put(right)).isTrue();
            assertThat(repair.next()).isNull();
            assertThat(LogModel.readAll(store)).isEqualTo(stored.entries());
        }
    }

    /** Each member can read the entries that the other lacks, although both have lost their index files. */
    @Test
    void two_members_repair_the_same_segment_from_each_other() throws IOException {
        TestLog.Stored stored = withoutTruncations();
        Path path = stored.segments().get(0);
        int repaired = 0;
        for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += Sweep.step(97)) {
            MemoryDisk oneDisk = stored.disk();
            MemoryDisk otherDisk = stored.disk();
            LogStore one = TestLog.open(oneDisk);
            LogStore other = TestLog.open(otherDisk);
            corruptAndDeleteIndex(oneDisk, path, SegmentHeader.BLOCK_BYTES + 200);
            corruptAndDeleteIndex(otherDisk, path, at);
            CorruptLogException corruptionOfOther = corruptionIn(other);
            if (corruptionOfOther == null) {
                continue; // the bit is between two frames
            }
            LiveRepair ofOne = one.repair(assertCorrupt(one));
            LiveRepair ofOther = other.repair(corruptionOfOther);
            LiveRepair.Missing missingOfOne = java.util.Objects.requireNonNull(ofOne.next());
            LiveRepair.Missing missingOfOther = ofOther.next();
            if (missingOfOther != null && !overlap(missingOfOne, missingOfOther)) {
                assertThat(serve(other, ofOne, missingOfOne)).isNull();
                assertThat(serve(one, ofOther, missingOfOther)).isNull();
                assertIntact(stored, oneDisk, one, "one at " + at);
                assertIntact(stored, otherDisk, other, "other at " + at);
                repaired++;
            }
        }
        assertThat(repaired).isGreaterThan(Sweep.count(10));
    }

    private TestLog.Stored withoutTruncations() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        List<LogEntry> entries = LogStoreContract.entries(1, 60, 1, 100);
        try (LogStore store = TestLog.create(disk, TestLog.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (int i = 0; i < entries.size(); i += 5) {
                store.write(List.of(LogStoreContract.append(entries.subList(i, i + 5))));
            }
        }
        return new TestLog.Stored(disk.files(), entries);
    }

    private static void corruptAndDeleteIndex(MemoryDisk disk, Path path, int at) throws IOException {
        disk.flip(path, at, 1);
        disk.delete(SegmentNames.indexFileOf(path));
    }

    private static boolean overlap(LiveRepair.Missing one, LiveRepair.Missing other) {
        return one.firstIndex() <= other.lastIndex() && other.firstIndex() <= one.lastIndex();
    }

    private static LiveRepair.@Nullable Missing serve(LogStore from, LiveRepair to, LiveRepair.Missing missing)
            throws IOException {
        List<LogEntry> entries = from.read(missing.firstIndex(), missing.lastIndex(), Integer.MAX_VALUE);
        assertThat(to.put(entries)).as("%s", missing).isTrue();
        return to.next();
    }

    @Test
    void compacting_the_corrupt_segment_ends_its_repair() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (boolean hasScanned : new boolean[] {true, false}) {
            MemoryDisk disk = stored.disk();
            try (LogStore store = TestLog.open(disk)) {
                overwrite(disk, stored.segments().get(0), SegmentHeader.BLOCK_BYTES, 2048);
                LiveRepair repair = store.repair(assertCorrupt(store));
                LiveRepair.Missing missing = hasScanned ? repair.next() : null;
                LogEntry last = stored.entries().get(stored.entries().size() - 1);
                assertThat(TestSnapshot.take(
                                store.snapshots(),
                                TestSnapshot.point(last.index(), last.term()),
                                TestSnapshot.content(1, 10)))
                        .isTrue();
                assertThat(store.compact(Long.MAX_VALUE)).isPositive();
                if (missing != null) {
                    assertThat(repair.put(stored.entries()
                                    .subList((int) missing.firstIndex() - 1, (int) missing.lastIndex())))
                            .isTrue();
                }
                assertThat(repair.next()).isNull();
                assertThat(repair.hasMended()).isFalse();
            }
        }
    }

    /** The page cache still holds the correct bytes, so the repair needs no peer. */
    @Test
    void corruption_below_the_page_cache_is_rewritten_from_the_cache() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (int at = SegmentHeader.BLOCK_BYTES; at < SegmentHeader.BLOCK_BYTES + 2048; at += 61) {
            CachedDisk disk = new CachedDisk(stored.disk(), stored.segments().get(1), at);
            try (LogStore store = TestLog.open(disk)) {
                CorruptLogException corruption = corruptionIn(store);
                if (corruption != null) { // otherwise the bit is between two frames
                    assertThat(repairFrom(store, corruption, List.of()))
                            .as("at %s", at)
                            .isZero();
                    assertThat(disk.isCorrupt()).as("at %s", at).isFalse();
                    assertThat(corruptionIn(store)).as("at %s", at).isNull();
                }
                assertThat(LogModel.readAll(store)).isEqualTo(stored.entries());
            }
        }
    }

    @Test
    void transient_open_failure_does_not_mark_a_snapshot_corrupt() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        CachedDisk disk = new CachedDisk(stored.disk(), stored.active(), 0);
        try (LogStore store = TestLog.open(disk)) {
            LogEntry first = stored.entries().get(0);
            assertThat(TestSnapshot.take(
                            store.snapshots(),
                            TestSnapshot.point(first.index(), first.term()),
                            TestSnapshot.content(1, 10)))
                    .isTrue();
            disk.setOutOfHandles(true);
            assertThatThrownBy(() -> store.snapshots().open()).isInstanceOf(FileSystemException.class);
            disk.setOutOfHandles(false);
            assertThat(store.snapshots().isDamaged()).isFalse();
            try (SnapshotStore.Reader reader = store.snapshots().open()) {
                assertThat(reader).isNotNull();
            }
        }
    }

    /** The peers' snapshots end before this log begins, so none of them can replace the corrupt snapshot. */
    @Test
    void corrupt_snapshot_that_is_set_aside_needs_repair_at_the_next_start() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = stored.disk();
        Path folder = TestLog.DIRECTORY.resolve("snapshots");
        Path snapshot = folder.resolve("0000000000000014-0000000000000001.snapshot");
        Path aside = folder.resolve("0000000000000014-0000000000000001.damaged");
        try (LogStore store = TestLog.open(disk)) {
            TestSnapshot.take(store.snapshots(), TestSnapshot.point(20, 1), TestSnapshot.content(1, 20_000));
            assertThat(store.compact(20)).isPositive();
            store.snapshots().setAside();
            assertThat(disk.list(folder))
                    .as("an intact snapshot is kept")
                    .containsExactly(String.valueOf(snapshot.getFileName()));
            disk.flip(snapshot, 5000, 1);
            assertThatThrownBy(() -> TestSnapshot.readCurrent(store.snapshots()))
                    .isInstanceOf(CorruptLogException.class);
            store.snapshots().setAside();
            assertThat(disk.list(folder)).containsExactly(String.valueOf(aside.getFileName()));
        }
        assertThatThrownBy(() -> TestLog.open(disk))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(aside + " is corrupt");
        OfflineLogRepairTest.repair(OfflineLogRepairTest.scan(disk), OfflineLogRepairTest.having(stored.entries()));
        try (LogStore store = TestLog.open(disk)) {
            assertThat(LogModel.readAll(store)).isEqualTo(stored.entries());
            TestSnapshot.take(store.snapshots(), TestSnapshot.point(20, 1), TestSnapshot.content(1, 10));
            assertThat(disk.list(folder)).containsExactly(String.valueOf(snapshot.getFileName()));
        }
    }

    /** The offline repair at the next start handles these cases. */
    @Test
    void live_repair_rejects_the_active_segment_and_corrupt_headers() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = stored.disk();
        try (LogStore store = TestLog.open(disk)) {
            CorruptLogException inActive = new CorruptLogException(stored.active(), 4096, 1, "damaged.");
            assertThatThrownBy(() -> store.repair(inActive)).isSameAs(inActive);

            Path second = stored.segments().get(1);
            disk.flip(second, 50, 1);
            CorruptLogException corruption = assertCorrupt(store);
            assertThat(corruption.file()).isEqualTo(second);
            assertThatThrownBy(() -> store.repair(corruption).next()).isInstanceOf(CorruptLogException.class);
        }
    }

    /** A member cannot stop during a scan, so the scan must not pass over the segment again for each corrupt record. */
    @Test
    @Tag("slow")
    void a_segment_with_many_corrupt_records_is_scanned_in_few_passes() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options().withSegmentBytes(4 << 20), format)) {
            List<LogEntry> entries = LogStoreContract.entries(1, 2_000, 1, 1_000);
            store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries)));
            store.seal(store.lastIndex());
            TestLog.Stored stored = new TestLog.Stored(disk.files(), entries);
            for (int index = 10; index <= entries.size(); index += 50) {
                Frame.Listed record = stored.locate(index).getValue();
                disk.flip(stored.segments().get(0), record.endOffset() - 1, 1);
            }
            LiveRepair repair = store.repair(assertCorrupt(store));
            long readsBefore = disk.reads();

            assertThat(repair.next()).isEqualTo(new LiveRepair.Missing(10, 10));

            assertThat(disk.reads() - readsBefore).isLessThan(40);
        }
    }

    /** After a crash at any point, the next start finds the log intact or completes the repair. */
    @Test
    void crash_during_a_repair_leaves_a_repairable_log() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        int crashes = 0;
        int corrupted = 0;
        for (int seed : Sweep.seeds(120)) {
            MemoryDisk disk = stored.disk();
            LogStore store = TestLog.open(disk);
            overwrite(disk, stored.segments().get(seed % 3), 5000, 1400);
            CorruptLogException corruption = assertCorrupt(store);
            disk.dieAtOperation(1 + seed / 3 % 8);
            try {
                repairFrom(store, corruption, stored.entries());
            } catch (IOException e) {
                assertThat(disk.isDead()).isTrue();
                crashes++;
            }
            disk.crash(seed);
            try (LogStore again = TestLog.open(disk)) {
                assertThat(LogModel.readAll(again)).as("seed %s", seed).isEqualTo(stored.entries());
            } catch (CorruptLogException e) {
                corrupted++;
                OfflineLogRepairTest.repair(
                        OfflineLogRepairTest.scan(disk), OfflineLogRepairTest.having(stored.entries()));
            }
            try (LogStore again = TestLog.open(disk)) {
                assertThat(LogModel.readAll(again)).as("seed %s", seed).isEqualTo(stored.entries());
            }
        }
        assertThat(crashes).isGreaterThanOrEqualTo(Sweep.count(60));
        assertThat(corrupted).isGreaterThanOrEqualTo(Sweep.count(20));
    }
}
