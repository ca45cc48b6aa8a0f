package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LiveRepair;
import dev.pando.storage.LogStore;
import dev.pando.storage.Scrub;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.Sweep;
import dev.pando.storage.snapshot.Made;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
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

/** A log rots while it is in use; a scrub finds that, and it is mended while it is in use. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
class LiveRepairTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    /** What a round of the scrub comes upon first; null if all is well. */
    private static @Nullable CorruptLogException damageIn(LogStore store) throws IOException {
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

    /** How many times others had to be asked. */
    private static int mend(LogStore store, CorruptLogException damage, List<LogEntry> entries) throws IOException {
        LiveRepair repair = store.repair(damage);
        int asked = 0;
        for (LiveRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
            asked++;
            assertThat(repair.put(entries.subList((int) missing.firstIndex() - 1, (int) missing.lastIndex())))
                    .as("%s", missing)
                    .isTrue();
        }
        return asked;
    }

    private static void isWhole(Damage.Stored stored, MemoryDisk disk, LogStore store, String where)
            throws IOException {
        assertThat(LogModel.readAll(store)).as(where).isEqualTo(stored.entries());
        assertThat(damageIn(store)).as(where).isNull();
        store.close();
        try (LogStore again = Damage.open(disk)) {
            assertThat(LogModel.readAll(again)).as(where).isEqualTo(stored.entries());
        }
    }

    private static List<Path> sealed(Damage.Stored stored) {
        return stored.segments().subList(0, stored.segments().size() - 1);
    }

    @Test
    void any_flipped_bit_in_a_sealed_segment_is_found_and_put_back() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        int alone = 0;
        int together = 0;
        for (Path path : sealed(stored)) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += Sweep.step(11)) {
                MemoryDisk disk = stored.disk();
                LogStore store = Damage.open(disk);
                disk.flip(path, at, 1 << (at % 8));
                CorruptLogException damage = damageIn(store);
                if (damage != null) {
                    assertThat(damage.file()).isEqualTo(path);
                    if (mend(store, damage, stored.entries()) == 0) {
                        alone++;
                    } else {
                        together++;
                    }
                }
                isWhole(stored, disk, store, path + " at " + at);
            }
        }
        assertThat(alone).isGreaterThan(Sweep.count(80));
        assertThat(together).isGreaterThan(Sweep.count(80));
    }

    /** Whoever reads comes upon it as well, and never gets anything else than what was written. */
    @Test
    void any_lost_block_is_put_back_and_read_by_nobody() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (Path path : sealed(stored)) {
            for (int sectors : new int[] {1, 2, 4}) {
                for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += sectors * 512) {
                    MemoryDisk disk = stored.disk();
                    LogStore store = Damage.open(disk);
                    overwrite(disk, path, at, sectors * 512);
                    CorruptLogException damage = damageIn(store);
                    for (LogEntry entry : stored.entries()) {
                        damage = isReadOrRefused(store, entry, damage);
                    }
                    if (damage != null) {
                        store.repair(damage).next();
                        for (LogEntry entry : stored.entries()) { // once more, by what the examination has found
                            isReadOrRefused(store, entry, damage);
                        }
                        mend(store, damage, stored.entries());
                    }
                    isWhole(stored, disk, store, path + " " + sectors + " at " + at);
                }
            }
            MemoryDisk disk = stored.disk();
            LogStore store = Damage.open(disk);
            disk.loseBlock(path, SegmentHeader.BLOCK_BYTES);
            mend(store, assertDamaged(store), stored.entries());
            isWhole(stored, disk, store, path + " lost");
        }
    }

    private static CorruptLogException assertDamaged(LogStore store) throws IOException {
        CorruptLogException damage = damageIn(store);
        assertThat(damage).isNotNull();
        return java.util.Objects.requireNonNull(damage);
    }

    private static @Nullable CorruptLogException isReadOrRefused(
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

    /** A cut is lost with what came right after it: what it had cut seems to be there again, and is given to nobody. */
    @Test
    void what_was_cut_does_not_come_back_with_the_damage() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = Damage.create(disk, Damage.options(), format)) {
            store.write(List.of(LogStoreContract.term(2, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 10, 1, 40))));
            int from = (int) store.logBytes();
            store.write(List.of(LogStoreContract.replace(6, LogStoreContract.entries(6, 12, 2, 40))));
            int to = (int) store.logBytes();
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(13, 40, 2, 300))));
            List<LogEntry> entries = LogModel.readAll(store);
            overwrite(disk, SegmentNames.log(Damage.LOG, 1), from, to - from);

            CorruptLogException damage = assertDamaged(store);
            assertThat(store.repair(damage).next()).isEqualTo(new LiveRepair.Missing(6, 12));
            for (LogEntry entry : entries) {
                CorruptLogException refusal = isReadOrRefused(store, entry, null);
                assertThat(refusal != null).as("%s", entry).isEqualTo(6 <= entry.index() && entry.index() <= 12);
            }
            mend(store, damage, entries);
            assertThat(LogModel.readAll(store)).isEqualTo(entries);
        }
    }

    @Test
    void a_corrupt_record_is_not_asked_for_if_a_lost_frame_truncated_it() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = Damage.create(disk, Damage.options(), format)) {
            store.write(List.of(LogStoreContract.term(2, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 10, 1, 40))));
            int from = (int) store.logBytes() - 20;
            store.write(List.of(LogStoreContract.replace(6, LogStoreContract.entries(6, 12, 2, 40))));
            int to = (int) store.logBytes();
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(13, 40, 2, 300))));
            List<LogEntry> entries = LogModel.readAll(store);
            overwrite(disk, SegmentNames.log(Damage.LOG, 1), from, to - from);

            assertThat(mend(store, assertDamaged(store), entries)).isOne();

            isWhole(new Damage.Stored(disk.files(), entries), disk, store, "repaired");
        }
    }

    @Test
    void what_another_log_has_in_the_place_is_not_taken() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = stored.disk();
        try (LogStore store = Damage.open(disk)) {
            overwrite(disk, stored.segments().get(1), SegmentHeader.BLOCK_BYTES, 2048);
            LiveRepair repair = store.repair(assertDamaged(store));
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

    /** Each has what the other lacks, and can read it, though neither knows any more where it was: the indexes are gone. */
    @Test
    void two_members_mend_the_same_segment_with_what_the_other_has_left() throws IOException {
        Damage.Stored stored = withoutCuts();
        Path path = stored.segments().get(0);
        int mended = 0;
        for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += Sweep.step(97)) {
            MemoryDisk oneDisk = stored.disk();
            MemoryDisk otherDisk = stored.disk();
            LogStore one = Damage.open(oneDisk);
            LogStore other = Damage.open(otherDisk);
            rot(oneDisk, path, SegmentHeader.BLOCK_BYTES + 200);
            rot(otherDisk, path, at);
            CorruptLogException damageOfOther = damageIn(other);
            if (damageOfOther == null) {
                continue; // it is between two frames
            }
            LiveRepair ofOne = one.repair(assertDamaged(one));
            LiveRepair ofOther = other.repair(damageOfOther);
            LiveRepair.Missing missingOfOne = java.util.Objects.requireNonNull(ofOne.next());
            LiveRepair.Missing missingOfOther = ofOther.next();
            if (missingOfOther != null && !haveCommon(missingOfOne, missingOfOther)) {
                assertThat(give(other, ofOne, missingOfOne)).isNull();
                assertThat(give(one, ofOther, missingOfOther)).isNull();
                isWhole(stored, oneDisk, one, "one at " + at);
                isWhole(stored, otherDisk, other, "other at " + at);
                mended++;
            }
        }
        assertThat(mended).isGreaterThan(Sweep.count(10));
    }

    private Damage.Stored withoutCuts() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        List<LogEntry> entries = LogStoreContract.entries(1, 60, 1, 100);
        try (LogStore store = Damage.create(disk, Damage.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (int i = 0; i < entries.size(); i += 5) {
                store.write(List.of(LogStoreContract.append(entries.subList(i, i + 5))));
            }
        }
        return new Damage.Stored(disk.files(), entries);
    }

    private static void rot(MemoryDisk disk, Path path, int at) throws IOException {
        disk.flip(path, at, 1);
        disk.delete(SegmentNames.indexFileOf(path));
    }

    private static boolean haveCommon(LiveRepair.Missing one, LiveRepair.Missing other) {
        return one.firstIndex() <= other.lastIndex() && other.firstIndex() <= one.lastIndex();
    }

    private static LiveRepair.@Nullable Missing give(LogStore from, LiveRepair to, LiveRepair.Missing missing)
            throws IOException {
        List<LogEntry> entries = from.read(missing.firstIndex(), missing.lastIndex(), Integer.MAX_VALUE);
        assertThat(to.put(entries)).as("%s", missing).isTrue();
        return to.next();
    }

    @Test
    void what_is_dropped_in_the_middle_of_a_repair_is_not_missed() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (boolean hasAsked : new boolean[] {true, false}) {
            MemoryDisk disk = stored.disk();
            try (LogStore store = Damage.open(disk)) {
                overwrite(disk, stored.segments().get(0), SegmentHeader.BLOCK_BYTES, 2048);
                LiveRepair repair = store.repair(assertDamaged(store));
                LiveRepair.Missing missing = hasAsked ? repair.next() : null;
                LogEntry last = stored.entries().get(stored.entries().size() - 1);
                assertThat(Made.take(store.snapshots(), Made.point(last.index(), last.term()), Made.content(1, 10)))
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

    /** Whoever reads the log is given what the cache has. It is right, and so it is what is written once more. */
    @Test
    void what_has_rotted_below_the_cache_is_written_once_more() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (int at = SegmentHeader.BLOCK_BYTES; at < SegmentHeader.BLOCK_BYTES + 2048; at += 61) {
            CachedDisk disk = new CachedDisk(stored.disk(), stored.segments().get(1), at);
            try (LogStore store = Damage.open(disk)) {
                CorruptLogException damage = damageIn(store);
                if (damage != null) { // else it is between two frames
                    assertThat(mend(store, damage, List.of())).as("at %s", at).isZero();
                    assertThat(disk.isRotten()).as("at %s", at).isFalse();
                    assertThat(damageIn(store)).as("at %s", at).isNull();
                }
                assertThat(LogModel.readAll(store)).isEqualTo(stored.entries());
            }
        }
    }

    @Test
    void a_snapshot_that_can_not_be_opened_for_a_moment_is_not_damaged() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        CachedDisk disk = new CachedDisk(stored.disk(), stored.active(), 0);
        try (LogStore store = Damage.open(disk)) {
            LogEntry first = stored.entries().get(0);
            assertThat(Made.take(store.snapshots(), Made.point(first.index(), first.term()), Made.content(1, 10)))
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

    /** The log begins after entries that others' snapshots do not stand for: so none of these can take its place. */
    @Test
    void a_damaged_snapshot_that_is_set_aside_is_missed_at_the_next_start() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = stored.disk();
        Path folder = Damage.DIRECTORY.resolve("snapshots");
        Path snapshot = folder.resolve("0000000000000014-0000000000000001.snapshot");
        Path aside = folder.resolve("0000000000000014-0000000000000001.damaged");
        try (LogStore store = Damage.open(disk)) {
            Made.take(store.snapshots(), Made.point(20, 1), Made.content(1, 20_000));
            assertThat(store.compact(20)).isPositive();
            store.snapshots().setAside();
            assertThat(disk.list(folder)).as("of a sound one").containsExactly(String.valueOf(snapshot.getFileName()));
            disk.flip(snapshot, 5000, 1);
            assertThatThrownBy(() -> Made.readCurrent(store.snapshots())).isInstanceOf(CorruptLogException.class);
            store.snapshots().setAside();
            assertThat(disk.list(folder)).containsExactly(String.valueOf(aside.getFileName()));
        }
        assertThatThrownBy(() -> Damage.open(disk))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(aside + " is corrupt");
        OfflineLogRepairTest.repair(OfflineLogRepairTest.examine(disk), OfflineLogRepairTest.having(stored.entries()));
        try (LogStore store = Damage.open(disk)) {
            assertThat(LogModel.readAll(store)).isEqualTo(stored.entries());
            Made.take(store.snapshots(), Made.point(20, 1), Made.content(1, 10));
            assertThat(disk.list(folder)).containsExactly(String.valueOf(snapshot.getFileName()));
        }
    }

    /** The segment that is written to, and headers: the next start has other means. */
    @Test
    void what_can_not_be_mended_in_use_is_refused_by_name() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = stored.disk();
        try (LogStore store = Damage.open(disk)) {
            CorruptLogException inActive = new CorruptLogException(stored.active(), 4096, 1, "damaged.");
            assertThatThrownBy(() -> store.repair(inActive)).isSameAs(inActive);

            Path second = stored.segments().get(1);
            disk.flip(second, 50, 1);
            CorruptLogException damage = assertDamaged(store);
            assertThat(damage.file()).isEqualTo(second);
            assertThatThrownBy(() -> store.repair(damage).next()).isInstanceOf(CorruptLogException.class);
        }
    }

    /** A member cannot stop during a scan, so the scan must not pass over the segment again for each corrupt record. */
    @Test
    @Tag("slow")
    void a_segment_with_many_corrupt_records_is_scanned_in_few_passes() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = Damage.create(disk, Damage.options().withSegmentBytes(4 << 20), format)) {
            List<LogEntry> entries = LogStoreContract.entries(1, 2_000, 1, 1_000);
            store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries)));
            store.seal(store.lastIndex());
            Damage.Stored stored = new Damage.Stored(disk.files(), entries);
            for (int index = 10; index <= entries.size(); index += 50) {
                Frame.Listed record = stored.locate(index).getValue();
                disk.flip(stored.segments().get(0), record.endOffset() - 1, 1);
            }
            LiveRepair repair = store.repair(assertDamaged(store));
            long readsBefore = disk.reads();

            assertThat(repair.next()).isEqualTo(new LiveRepair.Missing(10, 10));

            assertThat(disk.reads() - readsBefore).isLessThan(40);
        }
    }

    /** It may come at any point: the next start finds what is left to do, or nothing. */
    @Test
    void a_crash_in_a_repair_leaves_what_the_next_start_can_mend() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        int crashes = 0;
        int damaged = 0;
        for (int seed = 0; seed < Sweep.count(120); seed++) {
            MemoryDisk disk = stored.disk();
            LogStore store = Damage.open(disk);
            overwrite(disk, stored.segments().get(seed % 3), 5000, 1400);
            CorruptLogException damage = assertDamaged(store);
            disk.dieAtOperation(1 + seed / 3 % 8);
            try {
                mend(store, damage, stored.entries());
            } catch (IOException e) {
                assertThat(disk.isDead()).isTrue();
                crashes++;
            }
            disk.crash(seed);
            try (LogStore again = Damage.open(disk)) {
                assertThat(LogModel.readAll(again)).as("seed %s", seed).isEqualTo(stored.entries());
            } catch (CorruptLogException e) {
                damaged++;
                OfflineLogRepairTest.repair(
                        OfflineLogRepairTest.examine(disk), OfflineLogRepairTest.having(stored.entries()));
            }
            try (LogStore again = Damage.open(disk)) {
                assertThat(LogModel.readAll(again)).as("seed %s", seed).isEqualTo(stored.entries());
            }
        }
        assertThat(crashes).isGreaterThanOrEqualTo(Sweep.count(60));
        assertThat(damaged).isGreaterThanOrEqualTo(Sweep.count(20));
    }
}
