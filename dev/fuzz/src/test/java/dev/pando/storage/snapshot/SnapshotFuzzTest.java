package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.fuzz.Allocation;
import dev.pando.fuzz.Checksums;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.ChunkFormat;
import dev.pando.storage.snapshot.format.SnapshotHeader;
import dev.pando.storage.snapshot.format.SnapshotInput;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.snapshot.transfer.TransferCheckpoint;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Fuzzes snapshot files: headers, chunks and transfer checkpoints. */
final class SnapshotFuzzTest {
    private static final Path GROUP_FOLDER = Path.of("/group");
    private static final Path FOLDER = GROUP_FOLDER.resolve("snapshots");
    private static final Path PATH = FOLDER.resolve("0000000000000005-0000000000000001.snapshot");
    private static final long GROUP = 7;
    private static final SnapshotHeader HEADER =
            new SnapshotHeader(GROUP, 0x1d, new SnapshotPoint(5, 1, 50, ConfigurationAt.NONE, List.of()));

    @FuzzTest
    void decodeHeader(byte[] bytes) throws Exception {
        byte[] whole = Arrays.copyOf(bytes, Math.max(80, bytes.length));
        ByteBuffer.wrap(whole)
                .putLong(0, 0x50414e444f534e50L)
                .putInt(12, whole.length)
                .putLong(24, GROUP);
        for (byte[] each : new byte[][] {bytes, Checksums.corrected(whole, 16)}) {
            Allocation.bounded(each.length, () -> readHeader(each));
        }
    }

    private static void readHeader(byte[] bytes) throws IOException {
        try (Disk.File file = MemoryDisk.holding(Map.of(PATH, bytes)).open(PATH)) {
            SnapshotHeader.Found found = SnapshotHeader.read(file, PATH, GROUP);
            byte[] again = found.header().encode().array();
            try (Disk.File copy = MemoryDisk.holding(Map.of(PATH, again)).open(PATH)) {
                assertThat(SnapshotHeader.read(copy, PATH, GROUP).header()).isEqualTo(found.header());
            }
        } catch (StorageException expected) {
            // any other exception is a bug
        }
    }

    /** Reads chunks after a valid header, with and without corrected checksums. */
    @FuzzTest
    void chunks(byte[] bytes) throws Exception {
        ByteBuffer header = HEADER.encode();
        byte[] whole = ByteBuffer.allocate(header.capacity() + bytes.length)
                .put(header)
                .put(bytes)
                .array();
        byte[] corrected = whole.clone();
        correctChunkChecksums(ByteBuffer.wrap(corrected), header.capacity());
        for (byte[] each : new byte[][] {whole, corrected}) {
            Allocation.bounded(each.length, () -> readContent(each));
        }
    }

    private static void correctChunkChecksums(ByteBuffer in, int from) {
        int at = from;
        int number = 0;
        while (at + ChunkFormat.HEADER_BYTES <= in.capacity()) {
            ChunkFormat.Header head = ChunkFormat.header(in, at);
            int available = in.capacity() - at - ChunkFormat.HEADER_BYTES;
            if (!head.isPlausible() || head.length() > available) {
                return;
            }
            ChunkFormat.putHeader(in, at, head.length(), head.contentLength(), head.kind(), number++, HEADER.id());
            at += ChunkFormat.HEADER_BYTES + head.length();
        }
    }

    private static void readContent(byte[] bytes) throws IOException {
        try (Disk.File file = MemoryDisk.holding(Map.of(PATH, bytes)).open(PATH)) {
            SnapshotHeader.Found found = SnapshotHeader.read(file, PATH, GROUP);
            try (SnapshotInput input = new SnapshotInput(file, PATH, found, bytes.length)) {
                for (ByteBuffer content = input.next(); content != null; content = input.next()) {
                    assertThat(content.remaining()).isBetween(1, ChunkFormat.MAX_CONTENT_BYTES);
                }
            }
        } catch (StorageException expected) {
            // any other exception is a bug
        }
    }

    @FuzzTest
    void readTransferCheckpoint(byte[] bytes) throws Exception {
        byte[] whole = Arrays.copyOf(bytes, Math.max(48, bytes.length));
        ByteBuffer.wrap(whole)
                .putLong(0, 0x50414e444f494e43L)
                .putInt(12, whole.length)
                .putLong(24, GROUP);
        Path path = FOLDER.resolve(SnapshotNames.INCOMING_STATE);
        for (byte[] each : new byte[][] {bytes, Checksums.corrected(whole, 16)}) {
            MemoryDisk disk = MemoryDisk.holding(Map.of(path, each));
            Allocation.bounded(each.length, () -> {
                try {
                    TransferCheckpoint.indexIn(disk, path, GROUP);
                } catch (StorageException expected) {
                    // any other exception is a bug
                }
            });
        }
    }
}
