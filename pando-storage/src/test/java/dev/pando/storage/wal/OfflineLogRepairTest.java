package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.Finding;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogRepair;
import dev.pando.storage.LogStore;
import dev.pando.storage.Sweep;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import dev.pando.storage.wal.verify.LogVerifier;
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

/** A log in which something has rotted is put together again from what other members have. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
public class OfflineLogRepairTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    /** Another member's log. */
    public interface Other {
        List<LogEntry> read(long from, long to) throws IOException;

        long termAt(long index) throws IOException;
    }

    public static Other having(List<LogEntry> entries) {
        return new Other() {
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

    public static Other having(LogRepair repair) {
        return new Other() {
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

    public static LogRepair examine(MemoryDisk disk) throws IOException {
        return OfflineLogRepair.scan(disk, Damage.DIRECTORY, LogModel.GROUP, Damage.options());
    }

    /** How many times the other one had to be asked. */
    public static int repair(LogRepair repair, Other other) throws IOException {
        int asked = 0;
        for (LogRepair.Missing missing = repair.next(); missing != null; missing = repair.next()) {
            asked++;
            long termBefore = other.termAt(missing.firstIndex() - 1);
            List<LogEntry> entries = other.read(missing.firstIndex(), missing.lastIndex());
            assertThat(
                            missing.isForLeader()
                                    ? repair.replace(missing.firstIndex(), termBefore, entries)
                                    : repair.put(termBefore, entries))
                    .as("%s", missing)
                    .isTrue();
        }
        return asked;
    }

    public static List<LogEntry> readAll(MemoryDisk disk) throws IOException {
        try (LogStore store = Damage.open(disk)) {
            return LogModel.readAll(store);
        }
    }

    /** What {@code pando verify} says of it. */
    public static List<Finding> findings(MemoryDisk disk) throws IOException {
        return LogVerifier.of(disk, Damage.DIRECTORY, LogModel.GROUP, 0).files().stream()
                .flatMap(file -> file.findings().stream())
                .toList();
    }

    @Test
    void any_flipped_bit_behind_the_headers_is_put_back() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        int alone = 0;
        int together = 0;
        for (Path path : stored.segments()) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += Sweep.step(5)) {
                MemoryDisk disk = stored.disk();
                disk.flip(path, at, 1 << (at % 8));
                if (repair(examine(disk), having(stored.entries())) == 0) {
                    alone++;
                } else {
                    together++;
                }
                assertThat(readAll(disk)).as("%s at %s", path, at).isEqualTo(stored.entries());
            }
        }
        assertThat(alone).isGreaterThan(Sweep.count(500));
        assertThat(together).isGreaterThan(Sweep.count(500));
    }

    /** A disk loses sectors, not bits. Where the log's last frames are gone nothing says where it had come to, and a leader has to. */
    @Test
    void any_lost_sectors_are_put_back() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        List<String> ends = new ArrayList<>();
        for (Path path : stored.segments()) {
            for (int sectors : new int[] {1, 2, 4, 8}) {
                for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += sectors * 512) {
                    MemoryDisk disk = overwritten(stored, path, at, at + sectors * 512);
                    LogRepair.Missing first = examine(disk).next();
                    if (first != null && first.isForLeader()) {
                        ends.add(path.getFileName() + " " + sectors + " at " + at);
                    }
                    repair(examine(disk), having(stored.entries()));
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

    /** What a disk can't read is damaged, in whichever segment, and is put back where it was. */
    @Test
    void any_block_that_the_disk_can_not_read_is_put_back() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            Damage.Stored stored = Damage.log(format, closed);
            for (Path path : stored.segments()) {
                for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += Disk.BLOCK_BYTES) {
                    MemoryDisk disk = stored.disk();
                    disk.loseBlock(path, at);
                    assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);
                    repair(examine(disk), having(stored.entries()));
                    assertThat(readAll(disk)).as("%s at %s", path, at).isEqualTo(stored.entries());
                }
            }
        }
    }

    /** It is derived from its segment. */
    @Test
    void an_index_that_the_disk_can_not_read_is_made_anew() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = stored.disk();
        for (Path path : stored.files().keySet()) {
            if (path.toString().endsWith(".idx")) {
                disk.loseBlock(path, 0);
            }
        }
        assertThat(readAll(disk)).isEqualTo(stored.entries());
        assertThat(findings(disk)).isEmpty();
    }

    /** Behind the log's end nothing is lost, and nobody has to be asked. */
    @Test
    void a_block_that_was_not_used_yet_is_passed_over() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogOptions larger = Damage.options().withSegmentBytes(4 * Damage.SEGMENT_BYTES);
        List<LogEntry> entries = LogStoreContract.entries(1, 3, 1, 10);
        try (LogStore store = Damage.create(disk, larger, format)) {
            store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries)));
        }
        Path only = Damage.LOG.resolve("0000000000000001.log");
        disk.loseBlock(only, 3 * Disk.BLOCK_BYTES);
        assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);

        assertThat(examine(disk).next()).isNull();

        assertThat(readAll(disk)).isEqualTo(entries);

        disk.loseBlock(only, 2 * Disk.BLOCK_BYTES); // where an empty frame stands now
        assertThatThrownBy(() -> readAll(disk)).isInstanceOf(CorruptLogException.class);
        assertThat(examine(disk).next()).isNull();
        assertThat(readAll(disk)).isEqualTo(entries);
    }

    /**
     * What is put back makes a good block of it. What else is missing from there, and that the log may have gone on, is known all the same, also after an
     * interruption.
     */
    @Test
    void nothing_else_in_a_lost_block_is_taken_for_torn_when_a_part_of_it_is_back() throws IOException {
        for (boolean together : new boolean[] {false, true}) {
            Set<String> met = new TreeSet<>();
            for (int length = 3_200;
                    length < 3_900;
                    length += 8) { // so the last frames come to lie before the lost block, across its edge, and in it
                List<LogEntry> entries = List.of(
                        LogStoreContract.entry(1, 1, length),
                        LogStoreContract.entry(2, 1, 50),
                        LogStoreContract.entry(3, 1, 60),
                        LogStoreContract.entry(4, 1, 70));
                MemoryDisk disk = crashedWithoutBlock(entries, together, 2);
                met.add(putOneBack(disk, entries));
                repair(examine(disk), having(entries));
                assertThat(readAll(disk)).as("%s %s", together, length).isEqualTo(entries);
            }
            assertThat(met).containsExactly("end", "entry 2", "entry 3", "entry 4", "none");
        }
    }

    /** Which one; or what else the log lacks. */
    private static String putOneBack(MemoryDisk disk, List<LogEntry> entries) throws IOException {
        LogRepair repair = examine(disk);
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
        LogOptions larger = Damage.options().withSegmentBytes(4 * Damage.SEGMENT_BYTES);
        LogStore store = Damage.create(disk, larger, format);
        store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries.subList(0, 1))));
        for (int i = 1; i < entries.size(); i += together ? entries.size() : 1) {
            store.write(List.of(LogStoreContract.append(entries.subList(i, together ? entries.size() : i + 1))));
        }
        disk.crash(1);
        disk.loseBlock(Damage.LOG.resolve("0000000000000001.log"), (long) block * Disk.BLOCK_BYTES);
        return disk;
    }

    /** The system calls what it could not sync clean; only who writes it again makes it durable. */
    @Test
    void what_may_not_have_been_synced_is_before_anything_is_put_back() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogOptions larger = Damage.options().withSegmentBytes(4 * Damage.SEGMENT_BYTES);
        List<LogEntry> entries = LogStoreContract.entries(1, 4, 1, 3_000);
        LogStore store = Damage.create(disk, larger, format);
        store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(entries.subList(0, 2))));
        disk.failSync(1);
        assertThatThrownBy(() -> store.write(List.of(LogStoreContract.append(entries.subList(2, 4)))))
                .isInstanceOf(IOException.class);
        disk.flip(Damage.LOG.resolve("0000000000000001.log"), 5_000, 1);

        repair(examine(disk), having(entries));
        LogStore again = Damage.open(disk);
        assertThat(LogModel.readAll(again)).isEqualTo(entries);

        disk.crash(1);
        assertThat(readAll(disk)).isEqualTo(entries);
    }

    /** Zeros where the log was once durable are not its end, whatever can't be read behind them. */
    @Test
    void zeros_before_a_block_that_can_not_be_read_are_damage() throws IOException {
        MemoryDisk written = new MemoryDisk();
        LogOptions larger = Damage.options().withSegmentBytes(4 * Damage.SEGMENT_BYTES);
        List<LogEntry> entries = LogStoreContract.entries(1, 9, 1, 1000);
        try (LogStore store = Damage.create(written, larger, format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : entries) {
                store.write(List.of(LogStoreContract.append(List.of(entry))));
            }
        }
        Path only = Damage.LOG.resolve("0000000000000001.log");
        NavigableMap<Path, byte[]> files = new TreeMap<>(written.files());
        byte[] bytes = written.bytes(only);
        Arrays.fill(bytes, Disk.BLOCK_BYTES, 2 * Disk.BLOCK_BYTES, (byte) 0);
        files.put(only, bytes);
        MemoryDisk disk = MemoryDisk.holding(files);
        disk.loseBlock(only, 6 * Disk.BLOCK_BYTES);

        repair(examine(disk), having(entries));

        assertThat(readAll(disk)).isEqualTo(entries);
    }

    /** After a crash damage that reaches the log's last frame is taken for a torn write; all other is put back. */
    @Test
    void lost_sectors_of_a_log_that_ended_in_a_crash_are_put_back() throws IOException {
        Damage.Stored stored = Damage.log(format, false);
        List<LogEntry> entries = stored.entries();
        List<String> torn = new ArrayList<>();
        for (Path path : stored.segments()) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < Damage.SEGMENT_BYTES; at += 512) {
                MemoryDisk disk = overwritten(stored, path, at, at + 512);
                repair(examine(disk), having(entries));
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
    void what_a_leader_of_a_later_term_has_comes_with_that_term() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        List<LogEntry> longer = new ArrayList<>(stored.entries());
        long term = longer.get(longer.size() - 1).term() + 1;
        longer.add(LogStoreContract.entry(longer.size() + 1L, term, 10));
        MemoryDisk disk = overwritten(stored, stored.active(), 4096, 8192);

        repair(examine(disk), having(longer));

        assertThat(readAll(disk)).isEqualTo(longer);
        try (LogStore store = Damage.open(disk)) {
            assertThat(store.recoveredHardState()).isEqualTo(new HardState(term, null));
        }
    }

    public static MemoryDisk overwritten(Damage.Stored stored, Path path, int from, int to) {
        byte[] bytes = stored.bytes(path).clone();
        Arrays.fill(bytes, from, to, (byte) 0x5a);
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        files.put(path, bytes);
        return MemoryDisk.holding(files);
    }

    @Test
    void two_members_that_have_lost_different_records_help_each_other() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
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
                LogRepair oneRepair = examine(one);
                LogRepair otherRepair = examine(other);
                assertThat(repair(oneRepair, having(otherRepair))).isEqualTo(1);
                assertThat(repair(otherRepair, having(oneRepair))).isEqualTo(1);
                assertThat(readAll(one)).isEqualTo(entries);
                assertThat(readAll(other)).isEqualTo(entries);
                pairs++;
            }
        }
        assertThat(pairs).isGreaterThan(100);
    }

    /** The last byte of its record has flipped, wherever that stands. */
    private static MemoryDisk without(Damage.Stored stored, LogEntry entry) throws IOException {
        Map.Entry<Path, Frame.Listed> body = stored.locate(entry.index());
        MemoryDisk disk = stored.disk();
        disk.flip(body.getKey(), body.getValue().endOffset() - 1, 1);
        return disk;
    }

    @Test
    void what_another_log_has_in_the_place_is_not_taken() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        LogEntry lost = stored.entries().get(9);
        LogRepair repair = examine(without(stored, lost));
        long term = stored.entries().get(8).term();
        LogEntry another = LogStoreContract.entry(lost.index(), lost.term() + 1, lost.payloadLength());

        assertThat(repair.put(term, List.of(another))).isFalse();
        assertThat(repair.put(term, List.of())).isFalse();
        assertThat(repair.put(term, List.of(stored.entries().get(8)))).isFalse();
        assertThat(repair.put(term, List.of(lost))).isTrue();
        assertThat(repair.next()).isNull();
    }

    /** Or else whoever repairs it would ask those that can't help again and again, and never anybody else. */
    @Test
    void to_ask_for_something_else_is_no_progress() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        List<LogEntry> others = LogStoreContract.entries(1, stored.entries().size(), 77, 100);
        int askedOn = 0;
        for (Path path : stored.segments()) {
            for (int at = SegmentHeader.BLOCK_BYTES; at < 6000; at += 100) {
                Damage.Stored once = new Damage.Stored(
                        overwritten(stored, path, at, at + 100).files(), stored.entries());
                LogRepair repair = examine(overwritten(once, path, at + 900, at + 1200));
                LogRepair.Missing missing = repair.next();
                long progress = repair.progress();
                while (missing != null
                        && !missing.isForLeader()
                        && repair.put(77, others.subList((int) missing.firstIndex() - 1, (int) missing.lastIndex()))) {
                    askedOn++;
                    missing = repair.next();
                }
                assertThat(repair.progress()).isEqualTo(progress);
            }
        }
        assertThat(askedOn).isPositive();
    }

    /** It may end at any point, and is begun anew. */
    @Test
    void a_crash_in_a_repair_leaves_what_can_be_repaired() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        int crashes = 0;
        for (int seed = 0; seed < Sweep.count(200); seed++) {
            Path path = stored.segments().get(seed % 4); // of the last one the end is lost
            MemoryDisk disk = overwritten(stored, path, 5000, 6400);
            disk.dieAtOperation(1 + seed / 4 % 5);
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
        assertThat(crashes).isGreaterThanOrEqualTo(Sweep.count(100));
    }
}
