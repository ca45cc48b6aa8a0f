package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import dev.pando.storage.wal.verify.LogVerifier;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A corrupt log is repaired offline with entries from peers. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
public class OfflineLogRepairTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    /** Another member's log. */
    public interface Peer {
        List<LogEntry> read(long from, long to) throws IOException;

        long termAt(long index) throws IOException;
    }

    public static Peer having(List<LogEntry> entries) {
        return new Peer() {
            @Override
            public List<LogEntry> read(long from, long to) {
                return entries.subList((int) from - 1, (int) Math.min(to, entries.size()));
            }

            @Override
            public long termAt(long index) {
                return index == 0 ? 0 : entries.get((int) index - 1).term();
            }
        };
    }

    public static Peer having(LogRepair repair) {
        return new Peer() {
            @Override
            public List<LogEntry> read(long from, long to) throws IOException {
                return repair.read(from, to, Integer.MAX_VALUE);
            }

            @Override
            public long termAt(long index) throws IOException {
                return repair.termAt(index);
            }
        };
    }

    public static LogRepair scan(MemoryDisk disk) throws IOException {
        return OfflineLogRepair.scan(disk, TestLog.DIRECTORY, LogModel.GROUP, TestLog.options());
    }

    /** Runs the repair, and returns the number of fetches from the peer. */
    public static int repair(LogRepair repair, Peer other) throws IOException {
        int fetches = 0;
        for (LogRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
            fetches++;
            long termBefore = other.termAt(missing.firstIndex() - 1);
            List<LogEntry> entries = other.read(missing.firstIndex(), missing.lastIndex());
            assertThat(
                            missing.isForLeader()
                                    ? repair.replace(missing.firstIndex(), termBefore, entries)
                                    : repair.put(termBefore, entries))
                    .as("%s", missing)
                    .isTrue();
        }
        return fetches;
    }

    public static List<LogEntry> readAll(MemoryDisk disk) throws IOException {
        try (LogStore store = TestLog.open(disk)) {
            return LogModel.readAll(store);
        }
    }

    /** Returns the findings of {@code pando verify}. */
    public static List<Finding> findings(MemoryDisk disk) throws IOException {
        return LogVerifier.of(disk, TestLog.DIRECTORY, LogModel.GROUP, 0).files().stream()
                .flatMap(file -> file.findings().stream())
                .toList();
    }

    @Test
    void any_flipped_bit_after_the_segment_header_is_repaired() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        int withoutPeers = 0;
        int withPeers = 0;
        for (Path path : stored.segments()) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += Sweep.step(5)) {
                MemoryDisk disk = stored.disk();
                disk.flip(path, at, 1 << (at % 8));
                if (repair(scan(disk), having(stored.entries())) == 0) {
                    withoutPeers++;
                } else {
                    withPeers++;
                }
                assertThat(readAll(disk)).as("%s at %s", path, at).isEqualTo(stored.entries());
            }
        }
        assertThat(withoutPeers).isGreaterThan(Sweep.count(500));
        assertThat(withPeers).isGreaterThan(Sweep.count(500));
    }

    /** If the last frames are lost, the end of the log is unknown, and only a leader can supply the entries. */
    @Test
    void any_lost_sectors_are_repaired() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<String> ends = new ArrayList<>();
        for (Path path : stored.segments()) {
            for (int sectors : new int[] {1, 2, 4, 8}) {
                for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += sectors * 512) {
                    MemoryDisk disk = overwritten(stored, path, at, at + sectors * 512);
                    LogRepair.Missing first = scan(disk).next();
                    if (first != null && first.isForLeader()) {
                        ends.add(path.getFileName() + " " + sectors + " at " + at);
                    }
                    repair(scan(disk), having(stored.entries()));
                    assertThat(readAll(disk)).as("%s at %s", path, at).isEqualTo(stored.entries());
                    assertThat(findings(disk)).as("%s at %s", path, at).isEmpty();
                }
            }
        }
        assertThat(ends)
                .allMatch(end -> end.startsWith("0000000000000004.log "))
                .map(end -> end.substring(end.indexOf(' ') + 1))
                .isEqualTo(
                        format == SegmentFormat.PLAIN
                                ? List.of("1 at 5632", "4 at 4096", "8 at 4096")
                                : List.of(
                                        "1 at 4608", "1 at 5120", "2 at 4096", "2 at 5120", "4 at 4096", "8 at 4096"));
    }

    @Test
    void any_unreadable_block_is_repaired() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            TestLog.Stored stored = TestLog.log(format, closed);
            for (Path path : stored.segments()) {
                for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += Disk.BLOCK_BYTES) {
                    MemoryDisk disk = stored.disk();
                    disk.loseBlock(path, at);
                    assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);
                    repair(scan(disk), having(stored.entries()));
                    assertThat(readAll(disk)).as("%s at %s", path, at).isEqualTo(stored.entries());
                }
            }
        }
    }

    /** An index file is derived from its segment. */
    @Test
    void unreadable_index_file_is_rebuilt() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = stored.disk();
        for (Path path : stored.files().keySet()) {
            if (path.toString().endsWith(".idx")) {
                disk.loseBlock(path, 0);
            }
        }
        assertThat(readAll(disk)).isEqualTo(stored.entries());
        assertThat(findings(disk)).isEmpty();
    }

    /** A block after the log's end holds no entries, so the repair needs no peer. */
    @Test
    void unreadable_unused_block_is_repaired_without_peers() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogOptions larger = TestLog.options().withSegmentBytes(4 * TestLog.SEGMENT_BYTES);
        List<LogEntry> entries = LogStoreContract.entries(1, 3, 1, 10);
        try (LogStore store = TestLog.create(disk, larger, format)) {
            store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries)));
        }
        Path only = TestLog.LOG.resolve("0000000000000001.log");
        disk.loseBlock(only, 3 * Disk.BLOCK_BYTES);
        assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);

        assertThat(scan(disk).next()).isNull();

        assertThat(readAll(disk)).isEqualTo(entries);

        disk.loseBlock(only, 2 * Disk.BLOCK_BYTES); // this block now holds an empty frame
        assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);
        assertThat(scan(disk).next()).isNull();
        assertThat(readAll(disk)).isEqualTo(entries);
    }

    /**
     * A partial repair makes the block readable. Even after an interruption, the repair must still know that other
     * entries are missing and that the log may have been longer.
     */
    @Test
    void partly_repaired_block_is_not_mistaken_for_a_torn_write() throws IOException {
        for (boolean together : new boolean[] {false, true}) {
            Set<String> met = new TreeSet<>();
            for (int length = 3_200;
                    length < 3_900;
                    length += 8) { // places the last frames before the lost block, across its edge, and inside it
                List<LogEntry> entries = List.of(
                        LogStoreContract.entry(1, 1, length),
                        LogStoreContract.entry(2, 1, 50),
                        LogStoreContract.entry(3, 1, 60),
                        LogStoreContract.entry(4, 1, 70));
                MemoryDisk disk = crashedWithoutBlock(entries, together, 2);
                met.add(repairFirstRange(disk, entries));
                repair(scan(disk), having(entries));
                assertThat(readAll(disk)).as("%s %s", together, length).isEqualTo(entries);
            }
            assertThat(met).containsExactly("end", "entry 2", "entry 3", "entry 4", "none");
        }
    }

    /** Repairs the first missing range unless it needs a leader, and returns a label for that range. */
    private static String repairFirstRange(MemoryDisk disk, List<LogEntry> entries) throws IOException {
        LogRepair repair = scan(disk);
        LogRepair.Missing first = repair.next();
        if (first == null) {
            return "none";
        }
        if (!first.isForLeader()) {
            assertThat(repair.put(1, entries.subList((int) first.firstIndex() - 1, (int) first.lastIndex())))
                    .isTrue();
        }
        assertThat(findings(disk)).anyMatch(Finding::isDamage);
        assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);
        return first.isForLeader() ? "end" : "entry " + first.lastIndex();
    }

    /** @param together whether all but the first entry are written at once */
    private MemoryDisk crashedWithoutBlock(List<LogEntry> entries, boolean together, int block) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogOptions larger = TestLog.options().withSegmentBytes(4 * TestLog.SEGMENT_BYTES);
        LogStore store = TestLog.create(disk, larger, format);
        store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries.subList(0, 1))));
        for (int i = 1; i < entries.size(); i += together ? entries.size() : 1) {
            store.write(List.of(LogStoreContract.append(entries.subList(i, together ? entries.size() : i + 1))));
        }
        disk.crash(1);
        disk.loseBlock(TestLog.LOG.resolve("0000000000000001.log"), (long) block * Disk.BLOCK_BYTES);
        return disk;
    }

    /** The kernel marks pages clean after a failed sync, so only rewriting them makes them durable. */
    @Test
    void repair_makes_the_data_of_a_failed_sync_durable() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogOptions larger = TestLog.options().withSegmentBytes(4 * TestLog.SEGMENT_BYTES);
        List<LogEntry> entries = LogStoreContract.entries(1, 4, 1, 3_000);
        LogStore store = TestLog.create(disk, larger, format);
        store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries.subList(0, 2))));
        disk.failSync(1);
        assertThatThrownBy(() -> store.write(List.of(LogStoreContract.append(entries.subList(2, 4)))))
                .isInstanceOf(IOException.class);
        disk.flip(TestLog.LOG.resolve("0000000000000001.log"), 5_000, 1);

        repair(scan(disk), having(entries));
        LogStore again = TestLog.open(disk);
        assertThat(LogModel.readAll(again)).isEqualTo(entries);

        disk.crash(1);
        assertThat(readAll(disk)).isEqualTo(entries);
    }

    /** Zeros in a range that was durable do not mark the log's end, even if a later block is unreadable. */
    @Test
    void zeros_before_an_unreadable_block_count_as_corruption() throws IOException {
        MemoryDisk written = new MemoryDisk();
        LogOptions larger = TestLog.options().withSegmentBytes(4 * TestLog.SEGMENT_BYTES);
        List<LogEntry> entries = LogStoreContract.entries(1, 9, 1, 1000);
        try (LogStore store = TestLog.create(written, larger, format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : entries) {
                store.write(List.of(LogStoreContract.append(List.of(entry))));
            }
        }
        Path only = TestLog.LOG.resolve("0000000000000001.log");
        NavigableMap<Path, byte[]> files = new TreeMap<>(written.files());
        byte[] bytes = written.bytes(only);
        Arrays.fill(bytes, Disk.BLOCK_BYTES, 2 * Disk.BLOCK_BYTES, (byte) 0);
        files.put(only, bytes);
        MemoryDisk disk = MemoryDisk.holding(files);
        disk.loseBlock(only, 6 * Disk.BLOCK_BYTES);

        repair(scan(disk), having(entries));

        assertThat(readAll(disk)).isEqualTo(entries);
    }

    /**
     * After a crash, corruption that reaches the last frame looks like a torn write. All other corruption is repaired.
     */
    @Test
    void lost_sectors_before_the_last_write_are_repaired_after_a_crash() throws IOException {
        TestLog.Stored stored = TestLog.log(format, false);
        List<LogEntry> entries = stored.entries();
        List<String> torn = new ArrayList<>();
        for (Path path : stored.segments()) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < TestLog.SEGMENT_BYTES; at += 512) {
                MemoryDisk disk = overwritten(stored, path, at, at + 512);
                repair(scan(disk), having(entries));
                List<LogEntry> found = readAll(disk);
                assertThat(found).as("%s at %s", path, at).isEqualTo(entries.subList(0, found.size()));
                if (found.size() < entries.size()) {
                    torn.add(path.getFileName() + " at " + at);
                }
            }
        }
        int lastWrite = format == SegmentFormat.PLAIN ? 5632 : 4608;
        assertThat(torn)
                .containsExactly(
                        "0000000000000004.log at " + lastWrite, "0000000000000004.log at " + (lastWrite + 512));
    }

    @Test
    void entries_of_a_later_term_from_the_leader_raise_the_stored_term() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<LogEntry> longer = new ArrayList<>(stored.entries());
        long term = longer.get(longer.size() - 1).term() + 1;
        longer.add(LogStoreContract.entry(longer.size() + 1L, term, 10));
        MemoryDisk disk = overwritten(stored, stored.active(), 4096, 8192);

        repair(scan(disk), having(longer));

        assertThat(readAll(disk)).isEqualTo(longer);
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.recoveredHardState()).isEqualTo(new HardState(term, null));
        }
    }

    public static MemoryDisk overwritten(TestLog.Stored stored, Path path, int from, int to) {
        byte[] bytes = stored.bytes(path).clone();
        Arrays.fill(bytes, from, to, (byte) 0x5a);
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        files.put(path, bytes);
        return MemoryDisk.holding(files);
    }

    @Test
    void two_members_that_lost_different_records_repair_each_other() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<LogEntry> entries = stored.entries();
        List<LogEntry> withBody = entries.stream()
                .filter(entry -> entry.length() > format.encoding().omittedBytes())
                .toList();
        int pairs = 0;
        for (LogEntry here : withBody) {
            for (LogEntry there : withBody) {
                if (here.index() == there.index()) {
                    continue;
                }
                MemoryDisk one = without(stored, here);
                MemoryDisk other = without(stored, there);
                LogRepair oneRepair = scan(one);
                LogRepair otherRepair = scan(other);
                assertThat(repair(oneRepair, having(otherRepair))).isEqualTo(1);
                assertThat(repair(otherRepair, having(oneRepair))).isEqualTo(1);
                assertThat(readAll(one)).isEqualTo(entries);
                assertThat(readAll(other)).isEqualTo(entries);
                pairs++;
            }
        }
        assertThat(pairs).isGreaterThan(100);
    }

    /** Flips a bit in the last byte of the entry's record. */
    private static MemoryDisk without(TestLog.Stored stored, LogEntry entry) throws IOException {
        Map.Entry<Path, Frame.Listed> body = stored.locate(entry.index());
        MemoryDisk disk = stored.disk();
        disk.flip(body.getKey(), body.getValue().endOffset() - 1, 1);
        return disk;
    }

    @Test
    void repair_rejects_entries_other_than_the_lost_ones() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        LogEntry lost = stored.entries().get(9);
        LogRepair repair = scan(without(stored, lost));
        long term = stored.entries().get(8).term();
        LogEntry another = LogStoreContract.entry(lost.index(), lost.term() + 1, lost.payloadLength());

        assertThat(repair.put(term, List.of(another))).isFalse();
        assertThat(repair.put(term, List.of())).isFalse();
        assertThat(repair.put(term, List.of(stored.entries().get(8)))).isFalse();
        assertThat(repair.put(term, List.of(lost))).isTrue();
        assertThat(repair.next()).isNull();
    }

    /** Otherwise the repairing member would retry peers that cannot help forever, and never try another. */
    @Test
    void requesting_another_range_does_not_count_as_progress() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        List<LogEntry> others = LogStoreContract.entries(1, stored.entries().size(), 77, 100);
        int furtherFetches = 0;
        for (Path path : stored.segments()) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < 6000; at += 100) {
                TestLog.Stored once = new TestLog.Stored(
                        overwritten(stored, path, at, at + 100).files(), stored.entries());
                LogRepair repair = scan(overwritten(once, path, at + 900, at + 1200));
                LogRepair.Missing missing = repair.next();
                long progress = repair.progress();
                while (missing != null
                        && !missing.isForLeader()
                        && repair.put(77, others.subList((int) missing.firstIndex() - 1, (int) missing.lastIndex()))) {
                    furtherFetches++;
                    missing = repair.next();
                }
                assertThat(repair.progress()).isEqualTo(progress);
            }
        }
        assertThat(furtherFetches).isPositive();
    }

    @Test
    void crash_during_a_repair_leaves_a_repairable_log() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        int crashes = 0;
        for (int seed : Sweep.seeds(200)) {
            Path path = stored.segments().get(seed % 4); // in the last segment, this loses the log's end
            MemoryDisk disk = overwritten(stored, path, 5000, 6400);
            disk.dieAtOperation(1 + seed / 4 % 5);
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
        assertThat(crashes).isGreaterThanOrEqualTo(Sweep.count(100));
    }
}
