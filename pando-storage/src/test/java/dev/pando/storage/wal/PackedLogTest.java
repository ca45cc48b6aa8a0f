package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.term;
import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.overwritten;
import static dev.pando.storage.wal.OfflineLogRepairTest.readAll;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static dev.pando.storage.wal.OfflineLogRepairTest.scan;
import static dev.pando.storage.wal.format.SegmentFormat.PACKED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is particular to segments of format 2: their size, and records that are rebuilt from a frame's directory. */
@Tag("extended")
class PackedLogTest {
    private static final long GROUP = LogModel.GROUP;
    private static final long SESSION = 0x8123456789abcdefL;
    private static final int FIRST_FRAME = SegmentHeader.BLOCK_BYTES;

    private static TestLog.Stored written(List<LogEntry> entries, int segmentBytes) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options().withSegmentBytes(segmentBytes), PACKED)) {
            store.write(List.of(term(entries.get(entries.size() - 1).term(), null), append(entries)));
        }
        return new TestLog.Stored(disk.files(), entries);
    }

    private static List<LogEntry> empty(int count) {
        Proposal proposal = new Proposal(EntryKind.DATA, 0, 0, 0, Collections.nCopies(count, new byte[0]));
        return LogEntry.encodeAll(GROUP, 1, 1, 0, proposal);
    }

    /** Counts segment headers, frame headers, padding and index files. */
    @ParameterizedTest
    @CsvSource({
        // payload bytes, entries per fsync, consecutive entries per session, disk bytes per payload byte
        "256, 256, 256, 1.05",
        "256,  32,  32, 1.05",
        " 64, 256, 256, 1.2",
        " 64,  32,  32, 1.2",
        "256, 256,   1, 1.10",
        " 64, 256,   1, 1.35"
    })
    void batched_entries_take_little_more_than_their_payloads(
            int payloadBytes, int perSync, int perSession, double most) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        List<byte[]> payloads = Collections.nCopies(perSession, new byte[payloadBytes]);
        try (LogStore store = TestLog.create(disk, TestLog.options().withSegmentBytes(1 << 20), PACKED)) {
            store.write(List.of(term(1, null)));
            while (store.lastIndex() * payloadBytes < 2 << 20) {
                Entries.Builder batch = new Entries.Builder();
                while (batch.size() < perSync) {
                    long index = store.lastIndex() + 1 + batch.size();
                    Proposal proposal = new Proposal(EntryKind.DATA, SESSION + index, 1_000_000 + index, 1, payloads);
                    batch.addAll(LogEntry.encodeAll(GROUP, index, 1, (1L << 32) + index / 100, proposal));
                }
                store.write(List.of(append(batch.build())));
            }

            long indexBytes = disk.files().entrySet().stream()
                    .filter(file -> file.getKey().toString().endsWith(".idx"))
                    .mapToLong(file -> file.getValue().length)
                    .sum();
            assertThat(indexBytes).isPositive();
            assertThat((double) (store.logBytes() + indexBytes) / (store.lastIndex() * payloadBytes))
                    .isBetween(1.0, most);
        }
    }

    /** Runs whose fields are extreme, and repeat or change in every combination. */
    private static List<LogEntry> varied(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long[] numbers = {0, 1, 127, 128, 1L << 35, Long.MAX_VALUE, Long.MIN_VALUE, -2};
        int[] sizes = {0, 7, 8, 1_023, 1_024, 40_000};
        Entries.Builder entries = new Entries.Builder();
        long term = seed % 2 == 0 ? 1 : Long.MAX_VALUE - 1_000;
        long timeMs = 0;
        long session = 0;
        long sequence = 0;
        int machine = 0;
        while (entries.size() < 300) {
            term += random.nextInt(40) == 0 ? 1 : 0;
            timeMs = random.nextBoolean() ? timeMs : numbers[random.nextInt(numbers.length)];
            session = random.nextBoolean() ? session : numbers[random.nextInt(numbers.length)];
            sequence = random.nextBoolean() ? sequence : numbers[random.nextInt(numbers.length)];
            machine = random.nextBoolean() ? machine : random.nextInt(3) * 0x7fff;
            List<byte[]> payloads = new ArrayList<>();
            for (int i = random.nextInt(5); i >= 0; i--) {
                byte[] payload = new byte[sizes[random.nextInt(sizes.length - (random.nextInt(10) == 0 ? 0 : 1))]];
                random.nextBytes(payload);
                payloads.add(payload);
            }
            EntryKind kind = List.of(EntryKind.DATA, EntryKind.DATA, EntryKind.NOOP, EntryKind.SESSION)
                    .get(random.nextInt(4));
            Proposal proposal = new Proposal(kind, session, sequence, machine, payloads);
            entries.addAll(LogEntry.encodeAll(GROUP, entries.size() + 1L, term, timeMs, proposal));
            sequence += sequence == 0 ? 0 : payloads.size();
        }
        return entries.build();
    }

    @Test
    void records_are_read_back_byte_for_byte() throws IOException {
        for (long seed = 0; seed < 20; seed++) {
            List<LogEntry> entries = varied(seed);
            try (LogStore store = TestLog.open(written(entries, 64 << 10).disk())) {
                assertThat(LogModel.readAll(store)).as("seed %s", seed).isEqualTo(entries);
                for (int index = 1; index <= entries.size(); index += 13) {
                    assertThat(store.read(index, index, 1)).containsExactly(entries.get(index - 1));
                }
            }
        }
    }

    @Test
    void the_bytes_on_disk_do_not_depend_on_runs() throws Exception {
        for (long seed = 0; seed < 10; seed++) {
            List<LogEntry> inRuns = varied(seed);
            List<LogEntry> apart = new ArrayList<>();
            for (LogEntry entry : inRuns) {
                ByteBuffer record = ByteBuffer.allocate(entry.length()).put(entry.record());
                apart.add(LogEntry.decode(GROUP, record.array(), 0, entry.length()));
            }
            assertThat(Entries.runsOf(inRuns).length).isLessThan(Entries.runsOf(apart).length);

            TestLog.Stored stored = written(inRuns, 1 << 20);

            assertThat(written(apart, 1 << 20).bytes(stored.active())).isEqualTo(stored.bytes(stored.active()));
        }
    }

    @Test
    void an_entry_larger_than_the_write_buffer_is_read_back() throws IOException {
        List<LogEntry> entries = List.of(
                LogStoreContract.entry(1, 1, 10),
                LogStoreContract.entry(2, 1, 9 << 20),
                LogStoreContract.entry(3, 1, 10));

        assertThat(readAll(written(entries, 64 << 10).disk())).isEqualTo(entries);
    }

    @Test
    void a_lost_frame_header_is_rebuilt_without_peers() throws IOException {
        TestLog.Stored stored = written(varied(1), 1 << 20);
        for (Frame frame : TestLog.frames(stored.disk(), stored.active())) {
            int at = (int) frame.offset();
            MemoryDisk disk = overwritten(stored, stored.active(), at, at + FrameHeader.BYTES);

            assertThat(scan(disk).next()).isNull();

            assertThat(readAll(disk)).isEqualTo(stored.entries());
        }
    }

    /** A record with an empty payload is valid wherever the payloads are assumed to start. */
    @Test
    void a_corrupt_directory_of_the_last_frame_loses_no_entries() throws IOException {
        for (int count = 2; count < 12; count++) {
            TestLog.Stored stored = written(empty(count), TestLog.SEGMENT_BYTES);
            byte[] frame = stored.bytes(stored.active());
            for (int fewer = 1; fewer < count; fewer++) {
                MemoryDisk disk = stored.disk();
                int countAt = FIRST_FRAME + FrameHeader.BYTES + 1;
                disk.flip(stored.active(), countAt, frame[countAt] ^ fewer);

                repair(scan(disk), having(stored.entries()));

                assertThat(readAll(disk)).as("%s of %s", fewer, count).isEqualTo(stored.entries());
            }
        }
    }

    /** A fetch from the leader stops at this bound, so it must cover every entry that the member acknowledged. */
    @Test
    void the_bound_on_lost_bytes_counts_records_and_not_bytes_on_disk() throws IOException {
        TestLog.Stored stored = written(empty(650), TestLog.SEGMENT_BYTES);
        assertThat(stored.segments()).hasSize(1);

        LogRepair.Missing missing =
                Objects.requireNonNull(scan(overwritten(stored, stored.active(), FIRST_FRAME, TestLog.SEGMENT_BYTES))
                        .next());

        assertThat(missing.isForLeader()).isTrue();
        assertThat(missing.mostBytes()).isGreaterThanOrEqualTo(Entries.bytesOf(stored.entries()));
    }

    @Test
    void a_frame_whose_records_exceed_the_size_limit_is_rejected() {
        List<LogEntry> entries = empty(1_000);
        ByteBuffer bytes = ByteBuffer.allocate(FrameHeader.lengthOf(PACKED.encoding(), entries));
        PACKED.encoding().putDirectory(bytes.position(FrameHeader.BYTES), entries);
        int length = bytes.capacity();
        FrameHeader header =
                new FrameHeader(FrameType.ENTRIES, length, 1_000, length - FrameHeader.BYTES, 0, 1, 1, 0, 0, 0, 0, 0);
        Frame frame = new Frame(header, 0, 0, new SegmentKey(GROUP, 1, PACKED), bytes, 0);

        assertThatThrownBy(frame::entries)
                .isInstanceOf(BadFrameException.class)
                .hasMessage("the frame's records exceed its size limit.");
    }
}
