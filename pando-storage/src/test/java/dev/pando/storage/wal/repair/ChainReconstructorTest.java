package dev.pando.storage.wal.repair;

import static dev.pando.storage.wal.OfflineLogRepairTest.findings;
import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.overwritten;
import static dev.pando.storage.wal.OfflineLogRepairTest.readAll;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static dev.pando.storage.wal.OfflineLogRepairTest.scan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.UnknownFormatException;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.LogModel;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.storage.wal.TestLog;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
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
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Repairs of segments that are missing, are truncated or have a corrupt header. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
class ChainReconstructorTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final int SECTOR_BYTES = 512;

    private static MemoryDisk without(TestLog.Stored stored, Path... segments) {
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        for (Path segment : segments) {
            files.remove(segment);
        }
        return MemoryDisk.holding(files);
    }

    private static MemoryDisk truncated(TestLog.Stored stored, Path segment, int bytes) {
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        files.put(segment, Arrays.copyOf(stored.bytes(segment), bytes));
        return MemoryDisk.holding(files);
    }

    /** Returns one disk for each segment and kind of corruption. */
    private static List<MemoryDisk> corrupted(TestLog.Stored stored) {
        List<MemoryDisk> disks = new ArrayList<>();
        for (Path path : stored.segments()) {
            disks.add(without(stored, path));
            for (int bytes : new int[] {0, 100, 4096, 4500, 6000, TestLog.SEGMENT_BYTES - 1}) {
                disks.add(truncated(stored, path, bytes));
            }
            for (int end : new int[] {1, SegmentHeader.BLOCK_BYTES, 4100, 5000, 7000, TestLog.SEGMENT_BYTES}) {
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

    private static void assertIntact(MemoryDisk disk, List<LogEntry> entries, String what) throws IOException {
        assertThat(readAll(disk)).as(what).isEqualTo(entries);
        assertThat(findings(disk)).as(what).isEmpty();
    }

    private static void assertRejected(MemoryDisk disk) {
        assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(CorruptLogException.class);
    }

    /** An operator can then still restore a file, or copy or read the directory. */
    @Test
    void repair_changes_nothing_while_it_waits_for_a_peer() throws IOException {
        int needingPeers = 0;
        TestLog.Stored stored = TestLog.log(format, true);
        for (MemoryDisk disk : corrupted(stored)) {
            Map<Path, ByteBuffer> before = contents(disk);
            LogRepair repair = scan(disk);
            assertThat(contents(disk)).isEqualTo(before);
            if (repair.next() != null) {
                assertThat(contents(disk)).isEqualTo(before);
                needingPeers++;
            }
            repair(scan(disk), having(stored.entries()));
            assertIntact(disk, stored.entries(), "repaired from a peer");
        }
        assertThat(needingPeers).isGreaterThan(25);
    }

    /** The segment may have held acknowledged entries. */
    @Test
    void missing_newest_segment_is_detected_and_repaired_after_a_crash() throws IOException {
        for (int segments = 2; segments < 6; segments++) {
            MemoryDisk disk = new MemoryDisk();
            List<LogEntry> entries = new ArrayList<>();
            LogStore store = TestLog.create(disk, TestLog.options(), format);
            store.write(List.of(LogStoreContract.term(1, null)));
            while (SegmentNames.sequences(disk.list(TestLog.LOG)).size() < segments) {
                LogEntry entry = LogStoreContract.entry(entries.size() + 1L, 1, 500);
                store.write(List.of(LogStoreContract.append(List.of(entry))));
                entries.add(entry);
            }
            disk.crash(segments);
            TestLog.Stored stored = new TestLog.Stored(disk.files(), entries);
            MemoryDisk corrupted = without(stored, stored.active());
            assertRejected(corrupted);
            repair(scan(corrupted), having(entries));
            assertIntact(corrupted, entries, segments + " segments");
        }
    }

    @Test
    void log_is_intact_once_its_missing_files_are_restored() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = without(stored, stored.segments().toArray(Path[]::new));
        assertThat(Objects.requireNonNull(scan(disk).next()).isForLeader()).isTrue();
        NavigableMap<Path, byte[]> files = disk.files();
        stored.segments().forEach(path -> files.put(path, stored.bytes(path)));
        assertIntact(MemoryDisk.holding(files), stored.entries(), "files restored");
    }

    /** This works even for a segment without frames and a member without peers. */
    @Test
    void flipped_header_bit_is_corrected_without_peers() throws IOException {
        MemoryDisk written = new MemoryDisk();
        TestLog.create(written, TestLog.options(), format).close();
        TestLog.Stored stored = new TestLog.Stored(written.files(), List.of());
        for (int bit = 0; bit < SegmentHeader.BLOCK_BYTES * 8; bit += Sweep.step(97)) {
            MemoryDisk disk = stored.disk();
            disk.flip(stored.active(), bit / 8, 1 << (bit % 8));
            assertRejected(disk);
            assertThat(scan(disk).next()).isNull();
            assertThat(contents(disk)).isEqualTo(contents(stored.disk()));
        }
    }

    /** The salt survives in the header or the sidecar, and validates the frame. */
    @Test
    void header_is_rebuilt_from_a_single_frame_if_the_salt_survives() throws IOException {
        List<LogEntry> entries = LogStoreContract.entries(1, 3, 1, 100);
        MemoryDisk written = new MemoryDisk();
        try (LogStore store = TestLog.create(written, TestLog.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries)));
        }
        TestLog.Stored stored = new TestLog.Stored(written.files(), entries);
        for (int at = 0; at < 112; at += Sweep.step(1)) {
            boolean isSalt = at >= 40 && at < 48;
            MemoryDisk disk = stored.disk();
            disk.flip(stored.active(), at, 3);
            assertRejected(disk);
            LogRepair.Missing missing = scan(disk).next();
            assertThat(missing == null).as("byte %s", at).isEqualTo(!isSalt);
            repair(scan(disk), having(entries));
            assertIntact(disk, entries, "byte " + at);
        }
    }

    @Test
    void header_is_rebuilt_after_the_segment_size_was_increased() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path path : stored.segments()) {
            MemoryDisk disk = overwritten(stored, path, 0, 1);
            LogOptions larger = TestLog.options().withSegmentBytes(4 * TestLog.SEGMENT_BYTES);
            assertThat(OfflineLogRepair.scan(disk, TestLog.DIRECTORY, LogModel.GROUP, larger)
                            .next())
                    .isNull();
            assertIntact(disk, stored.entries(), path.toString());
        }
    }

    /** For the newest segment, both its size and the log's end are then unknown, unless trailing zeros remain. */
    @Test
    void truncated_segment_with_a_corrupt_header_is_repaired() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            TestLog.Stored stored = TestLog.log(format, closed);
            for (Path path : stored.segments()) {
                for (int bytes = SegmentHeader.BLOCK_BYTES; bytes < TestLog.SEGMENT_BYTES; bytes += Sweep.step(300)) {
                    NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
                    byte[] left = Arrays.copyOf(stored.bytes(path), bytes);
                    left[60] ^= 3;
                    files.put(path, left);
                    MemoryDisk disk = MemoryDisk.holding(files);
                    assertRejected(disk);
                    repair(scan(disk), having(stored.entries()));
                    assertIntact(disk, stored.entries(), path + " after " + bytes);
                }
            }
        }
    }

    /**
     * The fetched entries may exceed the missing segment's size, because they include the corrupt end of its
     * predecessor.
     */
    @Test
    void missing_segment_after_a_corrupt_segment_end_is_fetched() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<Path> segments = stored.segments();
        for (int i = 1; i < segments.size(); i++) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += SECTOR_BYTES) {
                NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
                files.remove(segments.get(i));
                byte[] former = stored.bytes(segments.get(i - 1)).clone();
                Arrays.fill(former, at, former.length, (byte) 7);
                files.put(segments.get(i - 1), former);
                MemoryDisk disk = MemoryDisk.holding(files);
                repair(scan(disk), having(stored.entries()));
                assertIntact(disk, stored.entries(), segments.get(i) + ", and before it from " + at);
            }
        }
    }

    /** The entries may not fit in memory. Every start fails until all of them have arrived. */
    @Test
    void missing_newest_segment_can_be_fetched_from_the_leader_in_parts() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<LogEntry> entries = stored.entries();
        MemoryDisk disk = without(stored, stored.active());
        int parts = 0;
        for (LogRepair.Missing missing = scan(disk).next();
                missing != null;
                missing = scan(disk).next()) {
            assertThat(missing.mayComeInParts()).isTrue();
            assertRejected(disk);
            int before = (int) missing.firstIndex() - 1;
            int end = Math.min(before + 4, entries.size());
            long termBefore = before == 0 ? 0 : entries.get(before - 1).term();
            LogRepair repair = scan(disk);
            assertThat(
                            end < entries.size()
                                    ? repair.replaceInPart(before + 1L, termBefore, entries.subList(before, end))
                                    : repair.replace(before + 1L, termBefore, entries.subList(before, end)))
                    .isTrue();
            parts++;
        }
        assertThat(parts).isGreaterThan(format == SegmentFormat.PLAIN ? 3 : 2);
        assertIntact(disk, entries, "in parts");
    }

    @Test
    void corrupt_header_of_a_newer_format_is_rejected_unchanged() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path path : stored.segments()) {
            MemoryDisk disk = stored.disk();
            disk.flip(path, 11, format.number() ^ 3); // format 3
            disk.flip(path, 100, 1);
            Map<Path, ByteBuffer> before = contents(disk);
            assertThatThrownBy(() -> scan(disk))
                    .isInstanceOf(UnknownFormatException.class)
                    .hasMessageContaining("has format version 3 (and a corrupt header)");
            assertThat(contents(disk)).isEqualTo(before);
        }
    }

    /** Garbage overwrote the header, including the format field and the length after it. */
    @Test
    void garbage_format_number_counts_as_corruption() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path path : stored.segments()) {
            for (int from = 8; from < 12; from++) {
                MemoryDisk disk = stored.disk();
                for (int at = from; at < from + SECTOR_BYTES; at++) {
                    disk.flip(path, at, 0x55);
                }
                repair(scan(disk), having(stored.entries()));
                assertIntact(disk, stored.entries(), path + " from " + from);
            }
        }
    }

    /** Every field of the header can be derived from the data after it. */
    @Test
    void corrupt_header_is_rebuilt_without_peers() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            TestLog.Stored stored = TestLog.log(format, closed);
            for (Path path : stored.segments()) {
                for (int at = 0; at < SegmentHeader.BLOCK_BYTES; at += Sweep.step(SECTOR_BYTES)) {
                    MemoryDisk disk = overwritten(stored, path, at, at + SECTOR_BYTES);
                    assertRejected(disk);
                    assertThat(repair(scan(disk), having(stored.entries()))).isZero();
                    assertIntact(disk, stored.entries(), path + " at " + at);
                }
                MemoryDisk disk = stored.disk();
                disk.loseBlock(path, 0);
                assertRejected(disk);
                assertThat(repair(scan(disk), having(stored.entries()))).isZero();
                assertIntact(disk, stored.entries(), path + " can't be read");
            }
        }
    }

    @Test
    void headers_of_all_segments_are_rebuilt_without_peers() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        for (Path path : stored.segments()) {
            byte[] bytes = stored.bytes(path).clone();
            Arrays.fill(bytes, 0, SegmentHeader.BLOCK_BYTES, (byte) 0);
            files.put(path, bytes);
        }
        MemoryDisk disk = MemoryDisk.holding(files);
        assertThat(repair(scan(disk), having(stored.entries()))).isZero();
        assertIntact(disk, stored.entries(), "all of them");
    }

    @Test
    void frames_lost_with_their_header_are_fetched() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path path : stored.segments()) {
            for (int end = SegmentHeader.BLOCK_BYTES + SECTOR_BYTES;
                    end <= TestLog.SEGMENT_BYTES;
                    end += Sweep.step(SECTOR_BYTES)) {
                MemoryDisk disk = overwritten(stored, path, 0, end);
                assertRejected(disk);
                assertThat(repair(scan(disk), having(stored.entries()))).isPositive();
                assertIntact(disk, stored.entries(), path + " up to " + end);
            }
        }
    }

    /** A segment is durable before the next one is created, even if it was written at once and has no sync mark. */
    @Test
    void invalid_frame_before_a_lost_header_counts_as_corrupt_and_not_torn() throws IOException {
        LogOptions larger = TestLog.options().withSegmentBytes(4 * TestLog.SEGMENT_BYTES);
        MemoryDisk disk = new MemoryDisk();
        List<LogEntry> entries = LogStoreContract.entries(1, 140, 1, 250);
        LogStore store = TestLog.create(disk, larger, format);
        store.write(List.of(LogStoreContract.term(1, null)));
        for (int from = 0; from < entries.size(); from += 70) {
            store.write(List.of(LogStoreContract.append(entries.subList(from, from + 70))));
        }
        disk.crash(1);
        disk.flip(TestLog.LOG.resolve("0000000000000001.log"), 6_000, 1);
        for (int at = 0; at < SegmentHeader.BLOCK_BYTES; at += 7) {
            disk.flip(TestLog.LOG.resolve("0000000000000002.log"), at, 0x55);
        }
        repair(scan(disk), having(entries));
        assertIntact(disk, entries, "both");
    }

    /** A header ends at a block boundary, and so may the frame after it. */
    @Test
    void block_aligned_later_frame_is_not_mistaken_for_the_first() throws IOException {
        LogOptions large = TestLog.options().withSegmentBytes(64 << 10);
        boolean beginsBlock = false;
        for (int length = 3800; length < SegmentHeader.BLOCK_BYTES; length += 8) {
            List<LogEntry> entries = new ArrayList<>(List.of(LogStoreContract.entry(1, 1, length)));
            entries.addAll(LogStoreContract.entries(2, 5, 1, 100));
            MemoryDisk written = new MemoryDisk();
            try (LogStore store = TestLog.create(written, large, format)) {
                store.write(List.of(LogStoreContract.term(1, null)));
                for (LogEntry entry : entries) {
                    store.write(List.of(LogStoreContract.append(List.of(entry))));
                }
            }
            TestLog.Stored stored = new TestLog.Stored(written.files(), entries);
            ByteBuffer block = ByteBuffer.wrap(stored.bytes(stored.active()), 2 * SegmentHeader.BLOCK_BYTES, 64);
            beginsBlock |= FrameHeader.unverifiedHeadLength(block.slice(), 0, format, 64 << 10) > 0;
            MemoryDisk disk = overwritten(stored, stored.active(), 0, SegmentHeader.BLOCK_BYTES + 100);
            repair(OfflineLogRepair.scan(disk, TestLog.DIRECTORY, LogModel.GROUP, large), having(entries));
            assertIntact(disk, entries, "a first frame with " + length + " bytes");
        }
        assertThat(beginsBlock).isTrue();
    }

    /** The frames lost with the header are not needed, but the sidecar still has the segment's old first index. */
    @Test
    void segment_may_start_at_a_later_frame_if_a_snapshot_covers_the_lost_ones() throws IOException {
        int begunLater = 0;
        for (int length = 3800; length < SegmentHeader.BLOCK_BYTES; length += 8) {
            List<LogEntry> entries = new ArrayList<>(List.of(LogStoreContract.entry(1, 1, length)));
            entries.addAll(LogStoreContract.entries(2, 30, 1, 1000));
            MemoryDisk written = new MemoryDisk();
            LogOptions options = TestLog.options().withSegmentBytes(16 << 10);
            try (LogStore store = TestLog.create(written, options, format)) {
                store.write(List.of(LogStoreContract.term(1, null)));
                for (LogEntry entry : entries) {
                    store.write(List.of(LogStoreContract.append(List.of(entry))));
                }
                TestSnapshot.take(store.snapshots(), TestSnapshot.point(1, 1), TestSnapshot.content(1, 100));
            }
            TestLog.Stored stored = new TestLog.Stored(written.files(), entries);
            MemoryDisk disk = overwritten(stored, stored.segments().get(0), 0, SegmentHeader.BLOCK_BYTES + 100);
            repair(OfflineLogRepair.scan(disk, TestLog.DIRECTORY, LogModel.GROUP, options), having(entries));
            try (LogStore store = SegmentedLog.open(disk, TestLog.DIRECTORY, LogModel.GROUP, options, true)) {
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
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path path : stored.segments()) {
            MemoryDisk disk = without(stored, path);
            assertRejected(disk);
            assertThat(Objects.requireNonNull(scan(disk).next()).isForLeader()).isEqualTo(path.equals(stored.active()));
            repair(scan(disk), having(stored.entries()));
            assertIntact(disk, stored.entries(), path.toString());
        }
    }

    @Test
    void several_segments_that_are_missing_are_fetched() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            assertMissingSegmentsAreFetched(TestLog.log(format, closed));
        }
    }

    private static void assertMissingSegmentsAreFetched(TestLog.Stored stored) throws IOException {
        List<Path> segments = stored.segments();
        for (int from = 0; from < segments.size(); from++) {
            for (int to = from + 2; to <= segments.size(); to++) {
                MemoryDisk disk = without(stored, segments.subList(from, to).toArray(Path[]::new));
                assertRejected(disk);
                repair(scan(disk), having(stored.entries()));
                assertIntact(disk, stored.entries(), from + " to " + to);
            }
        }
        MemoryDisk disk = without(stored, segments.get(0), segments.get(2));
        repair(scan(disk), having(stored.entries()));
        assertIntact(disk, stored.entries(), "every other one");
    }

    @Test
    void truncated_segment_is_repaired_at_any_length() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            TestLog.Stored stored = TestLog.log(format, closed);
            for (Path path : stored.segments()) {
                for (int bytes = 0; bytes < TestLog.SEGMENT_BYTES; bytes += Sweep.step(300)) {
                    MemoryDisk disk = truncated(stored, path, bytes);
                    assertRejected(disk);
                    repair(scan(disk), having(stored.entries()));
                    assertIntact(disk, stored.entries(), path + " after " + bytes);
                }
            }
        }
    }

    /** Excludes the newest segment, whose end only a leader knows. */
    @Test
    void two_members_that_lost_different_segments_repair_each_other() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<Path> sealed = stored.segments().subList(0, stored.segments().size() - 1);
        for (Path here : sealed) {
            for (Path there : sealed) {
                if (!here.equals(there)) {
                    MemoryDisk one = without(stored, here);
                    MemoryDisk other = without(stored, there);
                    LogRepair oneRepair = scan(one);
                    LogRepair otherRepair = scan(other);
                    repair(oneRepair, having(otherRepair));
                    repair(otherRepair, having(oneRepair));
                    assertIntact(one, stored.entries(), here + ", and there " + there);
                    assertIntact(other, stored.entries(), there + ", and here " + here);
                }
            }
        }
    }

    @Test
    void crash_during_a_repair_leaves_a_repairable_log() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        int crashes = 0;
        for (int seed = 0; seed < 400; seed++) {
            Path path = stored.segments().get(seed % 4);
            MemoryDisk disk = switch (seed / 4 % 3) {
                case 0 -> without(stored, path);
                case 1 -> truncated(stored, path, 5000);
                default -> overwritten(stored, path, 0, 1);
            };
            disk.dieAtOperation(1 + seed / 12 % 20);
            try {
                repair(scan(disk), having(stored.entries()));
            } catch (IOException e) {
                assertThat(disk.isDead()).isTrue();
                crashes++;
            }
            disk.crash(seed);
            repair(scan(disk), having(stored.entries()));
            assertThat(readAll(disk)).as("seed %s", seed).isEqualTo(stored.entries());
        }
        assertThat(crashes).isGreaterThanOrEqualTo(150);
    }
}
