package dev.pando.storage.wal.repair;

import static dev.pando.storage.wal.OfflineLogRepairTest.examine;
import static dev.pando.storage.wal.OfflineLogRepairTest.findings;
import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.overwritten;
import static dev.pando.storage.wal.OfflineLogRepairTest.readAll;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogRepair;
import dev.pando.storage.LogStore;
import dev.pando.storage.Sweep;
import dev.pando.storage.UnknownFormatException;
import dev.pando.storage.snapshot.Made;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.Damage;
import dev.pando.storage.wal.LogModel;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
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

/** Segments whose header is damaged, or that are cut off or missing, are put together again like any other damage. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
class ChainReconstructorTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final int SECTOR_BYTES = 512;

    private static MemoryDisk without(Damage.Stored stored, Path... segments) {
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        for (Path segment : segments) {
            files.remove(segment);
        }
        return MemoryDisk.holding(files);
    }

    private static MemoryDisk cut(Damage.Stored stored, Path segment, int bytes) {
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        files.put(segment, Arrays.copyOf(stored.bytes(segment), bytes));
        return MemoryDisk.holding(files);
    }

    /** Each kind of damage that this is about, to each segment. */
    private static List<MemoryDisk> damaged(Damage.Stored stored) {
        List<MemoryDisk> disks = new ArrayList<>();
        for (Path path : stored.segments()) {
            disks.add(without(stored, path));
            for (int bytes : new int[] {0, 100, 4096, 4500, 6000, Damage.SEGMENT_BYTES - 1}) {
                disks.add(cut(stored, path, bytes));
            }
            for (int end : new int[] {1, SegmentHeader.BLOCK_BYTES, 4100, 5000, 7000, Damage.SEGMENT_BYTES}) {
                disks.add(overwritten(stored, path, 0, end));
            }
        }
        disks.add(without(stored, stored.segments().toArray(Path[]::new)));
        return disks;
    }

    private static Map<Path, ByteBuffer> contents(MemoryDisk disk) {
        Map<Path, ByteBuffer> contents = new TreeMap<>();
        disk.files().forEach((path, bytes) -> contents.put(path, ByteBuffer.wrap(bytes)));
        return contents;
    }

    private static void isWhole(MemoryDisk disk, List<LogEntry> entries, String what) throws IOException {
        assertThat(readAll(disk)).as(what).isEqualTo(entries);
        assertThat(findings(disk)).as(what).isEmpty();
    }

    private static void isRefused(MemoryDisk disk) {
        assertThatThrownBy(() -> Damage.open(disk)).isInstanceOf(CorruptLogException.class);
    }

    /** So that a file can be put back, or the directory be copied or read. */
    @Test
    void nothing_is_changed_before_others_have_helped() throws IOException {
        int helpless = 0;
        Damage.Stored stored = Damage.log(format, true);
        for (MemoryDisk disk : damaged(stored)) {
            Map<Path, ByteBuffer> before = contents(disk);
            LogRepair repair = examine(disk);
            assertThat(contents(disk)).isEqualTo(before);
            if (repair.next() != null) {
                assertThat(contents(disk)).isEqualTo(before);
                helpless++;
            }
            repair(examine(disk), having(stored.entries()));
            isWhole(disk, stored.entries(), "mended after all");
        }
        assertThat(helpless).isGreaterThan(25);
    }

    /** It may have had entries that were acknowledged. */
    @Test
    void the_newest_segment_is_missed_after_a_crash_too() throws IOException {
        for (int segments = 2; segments < 6; segments++) {
            MemoryDisk disk = new MemoryDisk();
            List<LogEntry> entries = new ArrayList<>();
            LogStore store = Damage.create(disk, Damage.options(), format);
            store.write(List.of(LogStoreContract.term(1, null)));
            while (SegmentNames.sequences(disk.list(Damage.LOG)).size() < segments) {
                LogEntry entry = LogStoreContract.entry(entries.size() + 1L, 1, 500);
                store.write(List.of(LogStoreContract.append(List.of(entry))));
                entries.add(entry);
            }
            disk.crash(segments);
            Damage.Stored stored = new Damage.Stored(disk.files(), entries);
            MemoryDisk damaged = without(stored, stored.active());
            isRefused(damaged);
            repair(examine(damaged), having(entries));
            isWhole(damaged, entries, segments + " segments");
        }
    }

    @Test
    void a_folder_that_was_away_is_as_good_as_before() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = without(stored, stored.segments().toArray(Path[]::new));
        assertThat(Objects.requireNonNull(examine(disk).next()).isForLeader()).isTrue();
        NavigableMap<Path, byte[]> files = disk.files();
        stored.segments().forEach(path -> files.put(path, stored.bytes(path)));
        isWhole(MemoryDisk.holding(files), stored.entries(), "put back");
    }

    /** Also where there are no frames yet, and for a member that has no others. */
    @Test
    void a_flipped_bit_in_a_header_is_flipped_back() throws IOException {
        MemoryDisk written = new MemoryDisk();
        Damage.create(written, Damage.options(), format).close();
        Damage.Stored stored = new Damage.Stored(written.files(), List.of());
        for (int bit = 0; bit < SegmentHeader.BLOCK_BYTES * 8; bit += Sweep.step(97)) {
            MemoryDisk disk = stored.disk();
            disk.flip(stored.active(), bit / 8, 1 << (bit % 8));
            isRefused(disk);
            assertThat(examine(disk).next()).isNull();
            assertThat(contents(disk)).isEqualTo(contents(stored.disk()));
        }
    }

    /** The salt is still there, in the header or the sidecar, and says whether it is right. */
    @Test
    void a_single_frame_is_enough_for_a_header() throws IOException {
        List<LogEntry> entries = LogStoreContract.entries(1, 3, 1, 100);
        MemoryDisk written = new MemoryDisk();
        try (LogStore store = Damage.create(written, Damage.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries)));
        }
        Damage.Stored stored = new Damage.Stored(written.files(), entries);
        for (int at = 0; at < 112; at += Sweep.step(1)) {
            boolean isSalt = at >= 40 && at < 48;
            MemoryDisk disk = stored.disk();
            disk.flip(stored.active(), at, 3);
            isRefused(disk);
            LogRepair.Missing missing = examine(disk).next();
            assertThat(missing == null).as("byte %s", at).isEqualTo(!isSalt);
            repair(examine(disk), having(entries));
            isWhole(disk, entries, "byte " + at);
        }
    }

    @Test
    void larger_segments_from_now_on_make_no_difference() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (Path path : stored.segments()) {
            MemoryDisk disk = overwritten(stored, path, 0, 1);
            LogOptions larger = Damage.options().withSegmentBytes(4 * Damage.SEGMENT_BYTES);
            assertThat(OfflineLogRepair.scan(disk, Damage.DIRECTORY, LogModel.GROUP, larger)
                            .next())
                    .isNull();
            isWhole(disk, stored.entries(), path.toString());
        }
    }

    /** Of the newest one nobody knows then how long it was, nor where the log ended, unless zeros are left that it ended with. */
    @Test
    void what_has_lost_its_header_and_its_end_is_fetched() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            Damage.Stored stored = Damage.log(format, closed);
            for (Path path : stored.segments()) {
                for (int bytes = SegmentHeader.BLOCK_BYTES; bytes < Damage.SEGMENT_BYTES; bytes += Sweep.step(300)) {
                    NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
                    byte[] left = Arrays.copyOf(stored.bytes(path), bytes);
                    left[60] ^= 3;
                    files.put(path, left);
                    MemoryDisk disk = MemoryDisk.holding(files);
                    isRefused(disk);
                    repair(examine(disk), having(stored.entries()));
                    isWhole(disk, stored.entries(), path + " after " + bytes);
                }
            }
        }
    }

    /** Others may have more than fits where it was: the damaged end of the segment before it belongs to it now. */
    @Test
    void what_is_missing_behind_a_damaged_end_is_fetched() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        List<Path> segments = stored.segments();
        for (int i = 1; i < segments.size(); i++) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += SECTOR_BYTES) {
                NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
                files.remove(segments.get(i));
                byte[] former = stored.bytes(segments.get(i - 1)).clone();
                Arrays.fill(former, at, former.length, (byte) 7);
                files.put(segments.get(i - 1), former);
                MemoryDisk disk = MemoryDisk.holding(files);
                repair(examine(disk), having(stored.entries()));
                isWhole(disk, stored.entries(), segments.get(i) + ", and before it from " + at);
            }
        }
    }

    /** All of it may be more than fits into memory. Until it is there the member does not start, however often it is tried. */
    @Test
    void what_a_leader_has_in_the_place_of_the_newest_may_come_in_parts() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        List<LogEntry> entries = stored.entries();
        MemoryDisk disk = without(stored, stored.active());
        int parts = 0;
        for (LogRepair.Missing missing = examine(disk).next();
                missing != null;
                missing = examine(disk).next()) {
            assertThat(missing.mayComeInParts()).isTrue();
            isRefused(disk);
            int before = (int) missing.firstIndex() - 1;
            int end = Math.min(before + 4, entries.size());
            long termBefore = before == 0 ? 0 : entries.get(before - 1).term();
            LogRepair repair = examine(disk);
            assertThat(
                            end < entries.size()
                                    ? repair.replaceInPart(before + 1L, termBefore, entries.subList(before, end))
                                    : repair.replace(before + 1L, termBefore, entries.subList(before, end)))
                    .isTrue();
            parts++;
        }
        assertThat(parts).isGreaterThan(format == SegmentFormat.PLAIN ? 3 : 2);
        isWhole(disk, entries, "in parts");
    }

    @Test
    void a_newer_format_is_left_alone_even_if_it_is_damaged() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (Path path : stored.segments()) {
            MemoryDisk disk = stored.disk();
            disk.flip(path, 11, format.number() ^ 3); // format 3
            disk.flip(path, 100, 1);
            Map<Path, ByteBuffer> before = contents(disk);
            assertThatThrownBy(() -> examine(disk))
                    .isInstanceOf(UnknownFormatException.class)
                    .hasMessageContaining("has format version 3 (and a corrupt header)");
            assertThat(contents(disk)).isEqualTo(before);
        }
    }

    /** A piece of something else was written over its header. What says the format is damaged too, and so is the length behind it. */
    @Test
    void a_format_that_nobody_has_written_is_damage() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (Path path : stored.segments()) {
            for (int from = 8; from < 12; from++) {
                MemoryDisk disk = stored.disk();
                for (int at = from; at < from + SECTOR_BYTES; at++) {
                    disk.flip(path, at, 0x55);
                }
                repair(examine(disk), having(stored.entries()));
                isWhole(disk, stored.entries(), path + " from " + from);
            }
        }
    }

    /** All that was in it follows from what is behind it. */
    @Test
    void a_damaged_header_is_made_anew_and_nobody_is_asked() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            Damage.Stored stored = Damage.log(format, closed);
            for (Path path : stored.segments()) {
                for (int at = 0; at < SegmentHeader.BLOCK_BYTES; at += Sweep.step(SECTOR_BYTES)) {
                    MemoryDisk disk = overwritten(stored, path, at, at + SECTOR_BYTES);
                    isRefused(disk);
                    assertThat(repair(examine(disk), having(stored.entries()))).isZero();
                    isWhole(disk, stored.entries(), path + " at " + at);
                }
                MemoryDisk disk = stored.disk();
                disk.loseBlock(path, 0);
                isRefused(disk);
                assertThat(repair(examine(disk), having(stored.entries()))).isZero();
                isWhole(disk, stored.entries(), path + " can't be read");
            }
        }
    }

    @Test
    void the_headers_of_all_segments_are_made_anew() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        for (Path path : stored.segments()) {
            byte[] bytes = stored.bytes(path).clone();
            Arrays.fill(bytes, 0, SegmentHeader.BLOCK_BYTES, (byte) 0);
            files.put(path, bytes);
        }
        MemoryDisk disk = MemoryDisk.holding(files);
        assertThat(repair(examine(disk), having(stored.entries()))).isZero();
        isWhole(disk, stored.entries(), "all of them");
    }

    @Test
    void what_a_header_lost_together_with_frames_had_is_fetched() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (Path path : stored.segments()) {
            for (int end = SegmentHeader.BLOCK_BYTES + SECTOR_BYTES;
                    end <= Damage.SEGMENT_BYTES;
                    end += Sweep.step(SECTOR_BYTES)) {
                MemoryDisk disk = overwritten(stored, path, 0, end);
                isRefused(disk);
                assertThat(repair(examine(disk), having(stored.entries()))).isPositive();
                isWhole(disk, stored.entries(), path + " up to " + end);
            }
        }
    }

    /** All of a segment was durable when the next one was begun, though no frame of it says so: it was written at once. */
    @Test
    void a_segment_before_a_lost_header_is_damaged_and_not_torn() throws IOException {
        LogOptions larger = Damage.options().withSegmentBytes(4 * Damage.SEGMENT_BYTES);
        MemoryDisk disk = new MemoryDisk();
        List<LogEntry> entries = LogStoreContract.entries(1, 140, 1, 250);
        LogStore store = Damage.create(disk, larger, format);
        store.write(List.of(LogStoreContract.term(1, null)));
        for (int from = 0; from < entries.size(); from += 70) {
            store.write(List.of(LogStoreContract.append(entries.subList(from, from + 70))));
        }
        disk.crash(1);
        disk.flip(Damage.LOG.resolve("0000000000000001.log"), 6_000, 1);
        for (int at = 0; at < SegmentHeader.BLOCK_BYTES; at += 7) {
            disk.flip(Damage.LOG.resolve("0000000000000002.log"), at, 0x55);
        }
        repair(examine(disk), having(entries));
        isWhole(disk, entries, "both");
    }

    /** Headers end with a block, and so may the frame after them. */
    @Test
    void a_frame_at_the_beginning_of_a_later_block_is_not_the_first() throws IOException {
        LogOptions large = Damage.options().withSegmentBytes(64 << 10);
        boolean beginsBlock = false;
        for (int length = 3800; length < SegmentHeader.BLOCK_BYTES; length += 8) {
            List<LogEntry> entries = new ArrayList<>(List.of(LogStoreContract.entry(1, 1, length)));
            entries.addAll(LogStoreContract.entries(2, 5, 1, 100));
            MemoryDisk written = new MemoryDisk();
            try (LogStore store = Damage.create(written, large, format)) {
                store.write(List.of(LogStoreContract.term(1, null)));
                for (LogEntry entry : entries) {
                    store.write(List.of(LogStoreContract.append(List.of(entry))));
                }
            }
            Damage.Stored stored = new Damage.Stored(written.files(), entries);
            ByteBuffer block = ByteBuffer.wrap(stored.bytes(stored.active()), 2 * SegmentHeader.BLOCK_BYTES, 64);
            beginsBlock |= FrameHeader.unverifiedHeadLength(block.slice(), 0, format, 64 << 10) > 0;
            MemoryDisk disk = overwritten(stored, stored.active(), 0, SegmentHeader.BLOCK_BYTES + 100);
            repair(OfflineLogRepair.scan(disk, Damage.DIRECTORY, LogModel.GROUP, large), having(entries));
            isWhole(disk, entries, "a first frame with " + length + " bytes");
        }
        assertThat(beginsBlock).isTrue();
    }

    /** Nobody needs what was in the frames that are lost with the header; but the segment begins later now, and its sidecar knows nothing of that. */
    @Test
    void a_segment_may_begin_with_a_later_frame_where_a_snapshot_stands_for_the_others() throws IOException {
        int begunLater = 0;
        for (int length = 3800; length < SegmentHeader.BLOCK_BYTES; length += 8) {
            List<LogEntry> entries = new ArrayList<>(List.of(LogStoreContract.entry(1, 1, length)));
            entries.addAll(LogStoreContract.entries(2, 30, 1, 1000));
            MemoryDisk written = new MemoryDisk();
            LogOptions options = Damage.options().withSegmentBytes(16 << 10);
            try (LogStore store = Damage.create(written, options, format)) {
                store.write(List.of(LogStoreContract.term(1, null)));
                for (LogEntry entry : entries) {
                    store.write(List.of(LogStoreContract.append(List.of(entry))));
                }
                Made.take(store.snapshots(), Made.point(1, 1), Made.content(1, 100));
            }
            Damage.Stored stored = new Damage.Stored(written.files(), entries);
            MemoryDisk disk = overwritten(stored, stored.segments().get(0), 0, SegmentHeader.BLOCK_BYTES + 100);
            repair(OfflineLogRepair.scan(disk, Damage.DIRECTORY, LogModel.GROUP, options), having(entries));
            try (LogStore store = SegmentedLog.open(disk, Damage.DIRECTORY, LogModel.GROUP, options, true)) {
                int base = (int) store.baseIndex();
                begunLater += base;
                assertThat(store.recoveredLog().runs().get(0).firstIndex()).isGreaterThan(base);
                assertThat(store.read(base + 1, Long.MAX_VALUE, Integer.MAX_VALUE))
                        .isEqualTo(entries.subList(base, entries.size()));
            }
        }
        assertThat(begunLater).isPositive();
    }

    @Test
    void any_segment_that_is_missing_is_fetched() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        for (Path path : stored.segments()) {
            MemoryDisk disk = without(stored, path);
            isRefused(disk);
            assertThat(Objects.requireNonNull(examine(disk).next()).isForLeader())
                    .isEqualTo(path.equals(stored.active()));
            repair(examine(disk), having(stored.entries()));
            isWhole(disk, stored.entries(), path.toString());
        }
    }

    @Test
    void several_segments_that_are_missing_are_fetched() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            severalAreFetched(Damage.log(format, closed));
        }
    }

    private static void severalAreFetched(Damage.Stored stored) throws IOException {
        List<Path> segments = stored.segments();
        for (int from = 0; from < segments.size(); from++) {
            for (int to = from + 2; to <= segments.size(); to++) {
                MemoryDisk disk = without(stored, segments.subList(from, to).toArray(Path[]::new));
                isRefused(disk);
                repair(examine(disk), having(stored.entries()));
                isWhole(disk, stored.entries(), from + " to " + to);
            }
        }
        MemoryDisk disk = without(stored, segments.get(0), segments.get(2));
        repair(examine(disk), having(stored.entries()));
        isWhole(disk, stored.entries(), "every other one");
    }

    @Test
    void what_was_cut_off_a_file_is_fetched() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            Damage.Stored stored = Damage.log(format, closed);
            for (Path path : stored.segments()) {
                for (int bytes = 0; bytes < Damage.SEGMENT_BYTES; bytes += Sweep.step(300)) {
                    MemoryDisk disk = cut(stored, path, bytes);
                    isRefused(disk);
                    repair(examine(disk), having(stored.entries()));
                    isWhole(disk, stored.entries(), path + " after " + bytes);
                }
            }
        }
    }

    /** But for the newest of both, of which only a leader knows where it ended. */
    @Test
    void two_members_that_have_lost_different_segments_help_each_other() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        List<Path> sealed = stored.segments().subList(0, stored.segments().size() - 1);
        for (Path here : sealed) {
            for (Path there : sealed) {
                if (!here.equals(there)) {
                    MemoryDisk one = without(stored, here);
                    MemoryDisk other = without(stored, there);
                    LogRepair oneRepair = examine(one);
                    LogRepair otherRepair = examine(other);
                    repair(oneRepair, having(otherRepair));
                    repair(otherRepair, having(oneRepair));
                    isWhole(one, stored.entries(), here + ", and there " + there);
                    isWhole(other, stored.entries(), there + ", and here " + here);
                }
            }
        }
    }

    @Test
    void a_crash_in_the_middle_leaves_what_can_be_repaired() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        int crashes = 0;
        for (int seed = 0; seed < 400; seed++) {
            Path path = stored.segments().get(seed % 4);
            MemoryDisk disk =
                    switch (seed / 4 % 3) {
                        case 0 -> without(stored, path);
                        case 1 -> cut(stored, path, 5000);
                        default -> overwritten(stored, path, 0, 1);
                    };
            disk.dieAtOperation(1 + seed / 12 % 20);
            try {
                repair(examine(disk), having(stored.entries()));
            } catch (IOException e) {
                assertThat(disk.isDead()).isTrue();
                crashes++;
            }
            disk.crash(seed);
            repair(examine(disk), having(stored.entries()));
            assertThat(readAll(disk)).as("seed %s", seed).isEqualTo(stored.entries());
        }
        assertThat(crashes).isGreaterThanOrEqualTo(150);
    }
}
