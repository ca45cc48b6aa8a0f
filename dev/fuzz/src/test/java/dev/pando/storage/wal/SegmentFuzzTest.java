package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.core.entry.LogEntry;
import dev.pando.fuzz.Allocation;
import dev.pando.fuzz.Checksums;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.store.Notices;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Fuzzes the log's segment headers, frames, index files and vote file, with and without corrected checksums. */
final class SegmentFuzzTest {
    private static final Path PATH = Path.of("/log/0000000000000001.log");
    private static final long GROUP = 7;
    private static final SegmentKey KEY = new SegmentKey(GROUP, 0x5a17, SegmentFormat.PLAIN);
    private static final int BLOCK_BYTES = SegmentHeader.BLOCK_BYTES;

    private static Disk.File file(byte[] bytes) throws IOException {
        return MemoryDisk.holding(Map.of(PATH, bytes)).open(PATH);
    }

    @FuzzTest
    void decodeHeader(byte[] bytes) throws Exception {
        byte[] block = Arrays.copyOf(bytes, Math.max(BLOCK_BYTES, bytes.length / BLOCK_BYTES * BLOCK_BYTES));
        byte[] corrected = Checksums.corrected(Checksums.with(block, 12, block.length), 16);
        Allocation.bounded(block.length, () -> {
            readHeader(block);
            readHeader(corrected);
        });
    }

    private static void readHeader(byte[] bytes) throws IOException {
        try (Disk.File file = file(bytes)) {
            SegmentHeader.Found found = SegmentHeader.read(file, PATH, GROUP, 1);
            ByteBuffer encoded = found.header().encode();
            byte[] again = new byte[encoded.remaining()];
            encoded.get(again);
            try (Disk.File copy = file(again)) {
                assertThat(SegmentHeader.read(copy, PATH, GROUP, 1).header()).isEqualTo(found.header());
            } catch (StorageException tooShort) {
                assertThat(found.header().segmentBytes()).isGreaterThan(again.length);
            }
        } catch (StorageException expected) {
            // any other exception is a bug
        }
    }

    /** Reads consecutive frames, with and without corrected checksums. */
    @FuzzTest
    void frames(byte[] bytes) throws Exception {
        for (SegmentFormat format : SegmentFormat.values()) {
            SegmentKey key = new SegmentKey(GROUP, KEY.salt(), format);
            byte[] corrected = bytes.clone();
            correctFrameChecksums(corrected, format);
            Allocation.bounded((int) format.encoding().maxRecordBytes(bytes.length), () -> {
                follow(bytes, key);
                follow(corrected, key);
            });
        }
    }

    /** The entries of a frame whose header is lost: whatever is recovered is consecutive, and of one term. */
    @FuzzTest
    void salvage(byte[] bytes) throws Exception {
        for (SegmentFormat format : SegmentFormat.values()) {
            List<LogEntry> entries = format.encoding().salvage(bytes, GROUP, 1);
            for (int i = 0; i < entries.size(); i++) {
                assertThat(entries.get(i).index()).isEqualTo(i + 1L);
                assertThat(entries.get(i).term()).isEqualTo(entries.get(0).term());
            }
        }
    }

    private static void correctFrameChecksums(byte[] bytes, SegmentFormat format) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long at = 0;
        while (at + FrameHeader.BYTES <= bytes.length) {
            in.putInt((int) at, format.frameMagic());
            int head = FrameHeader.unverifiedHeadLength(in, (int) at, format, bytes.length - at);
            if (head == 0) {
                return;
            }
            int crc = new Checksum()
                    .add(KEY.salt())
                    .add(KEY.group())
                    .add(at)
                    .add(in, (int) at, 4)
                    .add(in, (int) at + 8, head - 8)
                    .value();
            in.putInt((int) at + 4, crc);
            at += FrameHeader.align(in.getInt((int) at + 8));
        }
    }

    private static void follow(byte[] bytes, SegmentKey key) throws IOException {
        try (Disk.File file = file(bytes)) {
            FrameCursor cursor = new FrameCursor(file, key, 0, bytes.length, 1 << 16);
            while (cursor.position() < bytes.length) {
                Frame frame = cursor.next();
                assertThat(frame.listed()).hasSize(frame.header().count());
                frame.entries()
                        .forEach(entry -> assertThat(entry.term())
                                .isEqualTo(frame.header().term()));
            }
        } catch (BadFrameException expected) {
            // any other exception is a bug
        }
    }

    @FuzzTest
    void readIndexFile(byte[] bytes) throws Exception {
        SegmentHeader header =
                new SegmentHeader(KEY, 1, 1 << 20, LogEnd.EMPTY, SegmentHeader.Predecessor.NONE, 0, null);
        SealedSegment segment = new SealedSegment(PATH, header, BLOCK_BYTES, 1 << 20, 99, 1000);
        byte[] sidecar = Arrays.copyOf(bytes, Math.max(88, bytes.length / 8 * 8));
        ByteBuffer.wrap(sidecar)
                .putLong(0, 0x50414e444f494458L)
                .putInt(8, 1)
                .putLong(16, GROUP)
                .putLong(24, 1)
                .putLong(32, KEY.salt())
                .putLong(40, 1 << 20)
                .putInt(48, 99);
        for (byte[] each : new byte[][] {bytes, Checksums.corrected(sidecar, 12)}) {
            MemoryDisk disk = MemoryDisk.holding(Map.of(segment.indexFile(), each));
            Allocation.bounded(each.length, () -> {
                SegmentIndex index = IndexFile.read(disk, segment);
                assertThat(index == null || index.points() * 16 <= each.length).isTrue();
            });
        }
    }

    @FuzzTest
    void termAndVote(byte[] bytes) throws Exception {
        byte[] blocks = new byte[4 * BLOCK_BYTES];
        for (int block = 0; block < 4; block++) {
            int from = Math.min(bytes.length, block * bytes.length / 4);
            int length = Math.min(BLOCK_BYTES, bytes.length / 4);
            byte[] one = Arrays.copyOf(Arrays.copyOfRange(bytes, from, from + length), BLOCK_BYTES);
            System.arraycopy(Checksums.corrected(one, 12), 0, blocks, block * BLOCK_BYTES, BLOCK_BYTES);
        }
        for (byte[] each : new byte[][] {bytes, blocks}) {
            Path path = Path.of("/group/vote");
            MemoryDisk disk = MemoryDisk.holding(Map.of(path, each));
            Allocation.bounded(each.length, () -> {
                try (VoteFile vote = VoteFile.open(disk, path, GROUP, Notices.LOGGED)) {
                    vote.renew(LogPosition.NONE);
                    try (VoteFile again = VoteFile.open(disk, path, GROUP, Notices.LOGGED)) {
                        assertThat(again.state()).isEqualTo(vote.state());
                    }
                } catch (StorageException expected) {
                    // any other exception is a bug
                }
            });
        }
    }
}
