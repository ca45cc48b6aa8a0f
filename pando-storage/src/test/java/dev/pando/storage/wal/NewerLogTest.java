package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.Disk;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.UnknownFormatException;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.repair.OfflineLogRepair;
import dev.pando.storage.wal.verify.SegmentVerifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** An older version rejects a log that a newer version has written to, and leaves every byte unchanged. */
class NewerLogTest {
    private static final Path GROUP = Path.of("/group");
    private static final Configuration LEVEL_2 =
            Configuration.of(new Server(new MemberId(1, 2), "a:1")).atLevel(2);
    private static final String TOO_NEW =
            "The log in /group/log has reached protocol level 2, but this member supports only up to"
                    + " level 1. Nothing was changed. Run a version of Pando that supports level 2, and do not set"
                    + " maxProtocolLevel below that level.";

    private static LogOptions supporting(int level) {
        return LogOptions.defaults()
                .withSegmentBytes(8 << 10)
                .withRandom(new SplittableRandom(42))
                .withHighestLevel(level);
    }

    private static LogStore open(MemoryDisk disk, int highestLevel) throws IOException {
        return SegmentedLog.open(disk, GROUP, LogModel.GROUP, supporting(highestLevel), true);
    }

    /** Writes entries at level 1, a configuration at level 2, and {@code more} further entries. */
    private static MemoryDisk raised(int more) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = SegmentedLog.open(disk, GROUP, LogModel.GROUP, supporting(2), false)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 3, 1, 100))));
            store.write(List.of(LogStoreContract.append(List.of(LogStoreContract.entry(4, 1, LEVEL_2)))));
            for (LogEntry entry : LogStoreContract.entries(5, 4 + more, 1, 1000)) {
                store.write(List.of(LogStoreContract.append(List.of(entry))));
            }
        }
        return disk;
    }

    @Test
    void logOfAnUnsupportedLevelIsRejectedUnchanged() throws IOException {
        for (int more : new int[] {0, 30}) { // the configuration is in the newest segment, or in an earlier one
            MemoryDisk disk = raised(more);
            assertUnchanged(disk, TOO_NEW, () -> open(disk, 1));
            try (LogStore store = open(disk, 2)) {
                assertThat(store.lastIndex()).isEqualTo(4 + more);
            }
        }
    }

    /** The torn tail is not truncated. */
    @Test
    void tornLogOfAnUnsupportedLevelIsRejectedUnchanged() throws IOException {
        MemoryDisk disk = raised(1);
        Path segment = GROUP.resolve("log/0000000000000001.log");
        byte[] garbage = {1, 2, 3};
        try (var file = disk.open(segment)) {
            file.write(ByteBuffer.wrap(garbage), 6 << 10);
            file.sync();
        }
        assertUnchanged(disk, TOO_NEW, () -> open(disk, 1));
    }

    @Test
    void snapshotOfAnUnsupportedLevelIsRejectedUnchanged() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = SegmentedLog.open(disk, GROUP, LogModel.GROUP, supporting(2), false)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 9, 1, 100))));
            SnapshotPoint point = new SnapshotPoint(9, 1, 90, new ConfigurationAt(7, LEVEL_2), List.of());
            assertThat(TestSnapshot.take(store.snapshots(), point, new byte[10]))
                    .isTrue();
        }
        assertUnchanged(disk, TOO_NEW, () -> open(disk, 1));
        open(disk, 2).close();
    }

    @Test
    void repairRejectsALogOfAnUnsupportedLevel() throws IOException {
        MemoryDisk disk = raised(30);
        disk.flip(GROUP.resolve("log/0000000000000002.log"), 5000, 1);
        assertUnchanged(disk, TOO_NEW, () -> OfflineLogRepair.scan(disk, GROUP, LogModel.GROUP, supporting(1)));
        assertThat(OfflineLogRepair.scan(disk, GROUP, LogModel.GROUP, supporting(2))
                        .next())
                .isNotNull();
    }

    /** The entry's checksum is valid, so the entry is neither torn nor corrupt. */
    @Test
    void entryOfAnUnknownKindIsNeitherTruncatedNorRepaired() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = SegmentedLog.open(disk, GROUP, LogModel.GROUP, supporting(1), false);
        store.write(List.of(LogStoreContract.term(1, null)));
        store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 3, 1, 100))));
        store.write(List.of(LogStoreContract.append(LogStoreContract.entries(4, 4, 1, 100))));
        disk.kill(); // no sync mark covers the last write
        Path segment = GROUP.resolve("log/0000000000000001.log");
        makeKindUnknown(disk, segment, 4);
        String message = "Entry 4 of the log cannot be read. The record has the unknown kind 9: a newer version of "
                + "Pando wrote it. Run the version of Pando that wrote it, or a newer one.";
        assertUnchanged(disk, message, () -> open(disk, 1));
        assertUnchanged(disk, message, () -> OfflineLogRepair.scan(disk, GROUP, LogModel.GROUP, supporting(1)));
        assertThat(SegmentVerifier.of(disk, GROUP.resolve("log"), LogModel.GROUP, 1)
                        .findings())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.weight()).isEqualTo(Finding.Weight.UNKNOWN_FORMAT);
                    assertThat(finding.index()).isEqualTo(4);
                });
    }

    /** The entry's leader was deposed before it replicated the entry. */
    @Test
    void truncatedEntryOfAnUnknownKindIsIgnored() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = SegmentedLog.open(disk, GROUP, LogModel.GROUP, supporting(1), false)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 3, 1, 100))));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(4, 4, 1, 100))));
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(5, 6, 1, 100))));
            store.write(List.of(LogStoreContract.term(2, null)));
            store.write(List.of(LogStoreContract.replace(4, LogStoreContract.entries(4, 5, 2, 100))));
        }
        makeKindUnknown(disk, GROUP.resolve("log/0000000000000001.log"), 4);
        try (LogStore store = open(disk, 1)) {
            assertThat(store.read(1, 5, Integer.MAX_VALUE))
                    .extracting(LogEntry::term)
                    .containsExactly(1L, 1L, 1L, 2L, 2L);
        }
    }

    /** Changes the kind of the first entry written at this index, and recomputes the checksum chain of later frames. */
    private static void makeKindUnknown(MemoryDisk disk, Path segment, long index) throws IOException {
        try (var file = disk.open(segment)) {
            SegmentHeader.Found found = SegmentHeader.read(file, segment, LogModel.GROUP, 1);
            SegmentKey key = found.header().key();
            FrameCursor frames = new FrameCursor(file, key, found.length(), file.size(), 1 << 20);
            Frame frame = frames.next();
            while (frame.header().firstIndex() != index) {
                frame = frames.next();
            }
            ByteBuffer bytes = ByteBuffer.allocate(frame.header().length());
            bytes.put(frame.window().slice(frame.at(), bytes.capacity())).clear();
            int record = frame.header().headLength();
            bytes.put(record + 48, (byte) 9);
            int crc = new Checksum()
                    .add(LogModel.GROUP)
                    .add(bytes, record + 8, bytes.capacity() - record - 8)
                    .value();
            bytes.putInt(record + 4, crc).putInt(FrameHeader.BYTES + 4, crc);
            int frameCrc = frame.header().encode(bytes, 0, key, frame.offset());
            file.write(bytes, frame.offset());
            while (frames.tryHead() != null) {
                frameCrc = chain(file, key, frames.next(), frameCrc);
            }
            file.sync();
        } catch (BadFrameException e) {
            throw new AssertionError(e);
        }
    }

    private static int chain(Disk.File file, SegmentKey key, Frame frame, int previousCrc) throws IOException {
        FrameHeader head = frame.header();
        ByteBuffer bytes = ByteBuffer.allocate(head.length());
        bytes.put(frame.window().slice(frame.at(), bytes.capacity())).clear();
        FrameHeader chained = new FrameHeader(
                head.type(),
                head.length(),
                head.count(),
                head.directoryBytes(),
                previousCrc,
                head.firstIndex(),
                head.term(),
                head.termBefore(),
                head.timeBeforeMs(),
                head.syncMark(),
                head.commitIndex(),
                head.voteVersion());
        int crc = chained.encode(bytes, 0, key, frame.offset());
        file.write(bytes, frame.offset());
        return crc;
    }

    private static void assertUnchanged(MemoryDisk disk, String message, ThrowingCallable attempt) {
        Map<Path, byte[]> before = disk.files();
        assertThatThrownBy(attempt).isInstanceOf(UnknownFormatException.class).hasMessage(message);
        Map<Path, byte[]> after = disk.files();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        before.forEach(
                (path, bytes) -> assertThat(after.get(path)).as(path.toString()).isEqualTo(bytes));
    }
}
