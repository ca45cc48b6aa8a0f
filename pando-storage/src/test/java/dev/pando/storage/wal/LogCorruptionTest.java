package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.pando.core.HardState;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Corrupt, truncated, missing or misplaced log files never yield wrong entries, and the error gives the location. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
@Tag("slow")
class LogCorruptionTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    /** The result of opening a corrupt log and reading all of it. */
    private record Outcome(
            @Nullable List<LogEntry> entries, @Nullable StorageException rejection) {}

    private static Outcome openAndRead(MemoryDisk disk, HardState hardState) {
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.recoveredHardState()).isEqualTo(hardState);
            return new Outcome(LogModel.readAll(store), null);
        } catch (StorageException e) {
            return new Outcome(null, e);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static HardState hardStateOf(TestLog.Stored stored) throws IOException {
        try (LogStore store = TestLog.open(stored.disk())) {
            return store.recoveredHardState();
        }
    }

    private static Map<Path, byte[]> with(TestLog.Stored stored, Path path, byte[] bytes) {
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        files.put(path, bytes);
        return files;
    }

    @Test
    void s25_any_flipped_bit_in_a_closed_log_is_rejected_or_harmless() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        HardState hardState = hardStateOf(stored);
        assertThat(stored.segments()).hasSizeGreaterThanOrEqualTo(3);
        int rejected = 0;
        for (Path path : stored.files().keySet()) {
            int length = stored.bytes(path).length;
            for (int at = 0; at < length; at++) {
                MemoryDisk disk = stored.disk();
                disk.flip(path, at, 1 << (at % 8));
                Outcome outcome = openAndRead(disk, hardState);
                String where = path + " at " + at;
                if (outcome.rejection() instanceof CorruptLogException rejection) {
                    rejected++;
                    assertThat(rejection.file()).as(where).isEqualTo(path);
                    assertThat(rejection.offset()).as(where).isLessThanOrEqualTo(at);
                } else if (outcome.rejection() != null) {
                    fail(where, outcome.rejection());
                } else {
                    assertThat(outcome.entries()).as(where).isEqualTo(stored.entries());
                }
            }
        }
        assertThat(rejected).isGreaterThan(20_000);
    }

    /** A corrupt last write looks exactly like a torn one. Sync marks distinguish the two for every other write. */
    @Test
    void s25_after_a_crash_only_the_last_write_can_be_taken_for_a_torn_tail() throws IOException {
        TestLog.Stored stored = TestLog.log(format, false);
        HardState hardState = hardStateOf(stored);
        Path active = stored.active();
        byte[] bytes = stored.bytes(active);
        List<Frame> frames = TestLog.frames(stored.disk(), active);
        Frame last = frames.get(frames.size() - 1);
        long lastWrite = last.offset();
        int frameBytes = last.header().length();
        int lost = 0;
        for (int at = 0; at < bytes.length; at += Sweep.step(1)) {
            MemoryDisk disk = stored.disk();
            disk.flip(active, at, 1 << (at % 8));
            Outcome outcome = openAndRead(disk, hardState);
            if (outcome.entries() != null && !outcome.entries().equals(stored.entries())) {
                lost++;
                assertThat((long) at).isGreaterThanOrEqualTo(lastWrite);
                assertThat(outcome.entries())
                        .isEqualTo(stored.entries().subList(0, stored.entries().size() - 3));
            }
        }
        assertThat(lost).isBetween(Sweep.count(frameBytes), Sweep.count(frameBytes - 1) + 1);
    }

    @Test
    void s25_corrupt_record_is_rejected_with_file_and_offset_and_left_unchanged() throws IOException {
        TestLog.Stored stored = TestLog.log(format, false);
        MemoryDisk disk = stored.disk();
        disk.flip(stored.active(), SegmentHeader.BLOCK_BYTES + 200, 0x10);
        Map<Path, ByteBuffer> before = contents(disk);

        assertThatThrownBy(() -> TestLog.open(disk))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining(stored.active().toString())
                .hasMessageContaining("offset 4");
        assertThat(contents(disk)).isEqualTo(before);
    }

    private static Map<Path, ByteBuffer> contents(MemoryDisk disk) {
        Map<Path, ByteBuffer> contents = new TreeMap<>();
        disk.files().forEach((path, bytes) -> contents.put(path, ByteBuffer.wrap(bytes)));
        return contents;
    }

    @Test
    void truncated_segment_is_rejected_at_any_length() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        HardState hardState = hardStateOf(stored);
        for (Path segment : stored.segments()) {
            byte[] whole = stored.bytes(segment);
            for (int length = 0; length < whole.length; length += 97) {
                MemoryDisk disk = MemoryDisk.holding(with(stored, segment, Arrays.copyOf(whole, length)));
                Outcome outcome = openAndRead(disk, hardState);
                assertThat(outcome.rejection())
                        .isInstanceOf(CorruptLogException.class)
                        .hasMessageContaining(segment.toString());
            }
        }
    }

    @Test
    void missing_segment_is_rejected_naming_the_file() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        for (Path segment : stored.segments()) {
            NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
            files.remove(segment);
            assertThatThrownBy(() -> TestLog.open(MemoryDisk.holding(files)))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageContaining(segment.toString())
                    .hasMessageContaining("missing");
        }
    }

    @Test
    void swapped_segments_are_rejected() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        Path first = stored.segments().get(0);
        Path second = stored.segments().get(1);
        NavigableMap<Path, byte[]> files = new TreeMap<>(stored.files());
        files.put(first, stored.bytes(second));
        files.put(second, stored.bytes(first));
        assertThatThrownBy(() -> TestLog.open(MemoryDisk.holding(files)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("contains segment");
    }

    @Test
    void log_of_another_group_is_rejected() throws IOException {
        MemoryDisk disk = TestLog.log(format, true).disk();
        assertThatThrownBy(() -> SegmentedLog.open(disk, TestLog.DIRECTORY, 99, TestLog.options(), true))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to group 0000000000000007, not to group 0000000000000063");
    }

    /** A write that the disk put into the wrong place, or a stale copy of a block. */
    @Test
    void a_misplaced_or_stale_block_is_never_taken_for_entries() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        HardState hardState = hardStateOf(stored);
        for (Path to : stored.segments()) {
            for (Path from : stored.segments()) {
                for (int block = 4096; block < TestLog.SEGMENT_BYTES; block += 512) {
                    for (int source = 4096; source < TestLog.SEGMENT_BYTES; source += 512) {
                        byte[] bytes = stored.bytes(to).clone();
                        System.arraycopy(stored.bytes(from), source, bytes, block, 512);
                        Outcome outcome = openAndRead(MemoryDisk.holding(with(stored, to, bytes)), hardState);
                        if (outcome.rejection() == null) {
                            assertThat(outcome.entries()).isEqualTo(stored.entries());
                        }
                    }
                }
            }
        }
    }

    @Test
    void corrupt_or_missing_sidecar_is_rebuilt() throws IOException {
        MemoryDisk intact = TestLog.log(format, true).disk();
        TestLog.open(intact).close();
        TestLog.Stored stored = new TestLog.Stored(intact.files(), LogModel.readAll(TestLog.open(intact)));
        HardState hardState = hardStateOf(stored);
        List<Path> sidecars = stored.files().keySet().stream()
                .filter(path -> path.toString().endsWith(".idx"))
                .toList();
        assertThat(sidecars).isNotEmpty();
        for (Path sidecar : sidecars) {
            NavigableMap<Path, byte[]> without = new TreeMap<>(stored.files());
            without.remove(sidecar);
            for (MemoryDisk disk : List.of(
                    MemoryDisk.holding(without),
                    MemoryDisk.holding(with(stored, sidecar, new byte[0])),
                    MemoryDisk.holding(with(stored, sidecar, new byte[4096])),
                    MemoryDisk.holding(with(stored, sidecar, stored.bytes(sidecars.get(0)))))) {
                assertThat(openAndRead(disk, hardState).entries()).isEqualTo(stored.entries());
                assertThat(disk.files().get(sidecar)).isEqualTo(stored.bytes(sidecar));
            }
        }
    }
}
