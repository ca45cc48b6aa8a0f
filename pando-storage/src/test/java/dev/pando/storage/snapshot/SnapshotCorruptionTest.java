package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.ChunkFormat;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A corrupt, truncated or misplaced snapshot file never yields wrong content, and the error gives the location. */
@Tag("extended")
class SnapshotCorruptionTest {
    private static final Path GROUP = Path.of("/group");
    private static final Path FILE = GROUP.resolve("snapshots/0000000000000005-0000000000000002.snapshot");
    private static final LogOptions OPTIONS = LogOptions.defaults().withRandom(new SplittableRandom(1));

    /** Three chunks: the first is compressible, and the last is partial. */
    private final TestSnapshot snapshot;

    SnapshotCorruptionTest() throws IOException {
        byte[] content = TestSnapshot.content(4, 2 * ChunkFormat.MAX_CONTENT_BYTES + 100);
        Arrays.fill(content, 0, ChunkFormat.MAX_CONTENT_BYTES - 100, (byte) 7);
        new SplittableRandom(3).nextBytes(content);
        Arrays.fill(content, 0, ChunkFormat.MAX_CONTENT_BYTES - 100, (byte) 7);
        snapshot = TestSnapshot.of(TestSnapshot.point(5, 2), content, 1);
    }

    private static MemoryDisk holding(byte[] file) {
        return MemoryDisk.holding(Map.of(FILE, file));
    }

    /** Returns the corruption that opening or reading the snapshot detects. */
    private static CorruptLogException corruptionIn(MemoryDisk disk) throws IOException {
        FileSnapshotStore store = FileSnapshotStore.find(disk, GROUP, 7, OPTIONS);
        if (store.current() == null) {
            try {
                assertThat(store.covers(5)).isFalse();
            } catch (CorruptLogException e) {
                return e;
            }
        }
        try {
            byte[] unused = TestSnapshot.readCurrent(store);
        } catch (CorruptLogException e) {
            return e;
        }
        throw new AssertionError("The corrupt snapshot was read without an error.");
    }

    @Test
    void s25_any_flipped_bit_is_detected() throws IOException {
        MemoryDisk disk = holding(snapshot.file());
        assertThat(TestSnapshot.readCurrent(FileSnapshotStore.find(disk, GROUP, 7, OPTIONS)))
                .isEqualTo(snapshot.content());
        int length = snapshot.file().length;
        for (int at = 0; at < length; at += Sweep.step(1)) {
            // The middle of a chunk has no structure, so a sample suffices.
            if (at > 2000 && at < length - 2000 && at % 61 != 0) {
                continue;
            }
            disk.flip(FILE, at, 1 << (at % 8));
            CorruptLogException corruption = corruptionIn(disk);
            assertThat(corruption.file()).as("at %d", at).isEqualTo(FILE);
            assertThat(corruption.offset()).as("at %d", at).isLessThanOrEqualTo(at);
            disk.flip(FILE, at, 1 << (at % 8));
        }
    }

    /** Covers every byte of a short file. */
    @Test
    void s25_any_flipped_bit_of_a_small_snapshot_is_detected() throws IOException {
        byte[] content = TestSnapshot.content(1, 20_300);
        TestSnapshot small = TestSnapshot.of(TestSnapshot.point(5, 2), content, 1);
        MemoryDisk disk = holding(small.file());
        for (int at = 0; at < small.file().length; at += Sweep.step(1)) {
            for (int bit = 0; bit < 8; bit += 3) {
                disk.flip(FILE, at, 1 << bit);
                assertThat(corruptionIn(disk).file()).as("at %d", at).isEqualTo(FILE);
                disk.flip(FILE, at, 1 << bit);
            }
        }
    }

    @Test
    void unreadable_block_is_detected() throws IOException {
        for (int at = 0; at < snapshot.file().length; at += Disk.BLOCK_BYTES) {
            MemoryDisk disk = holding(snapshot.file());
            disk.loseBlock(FILE, at);
            assertThat(corruptionIn(disk).file()).as("at %d", at).isEqualTo(FILE);
        }
    }

    @Test
    void truncated_or_extended_file_is_detected() throws IOException {
        byte[] file = snapshot.file();
        for (int length = 0; length < file.length; length += length < 300 || length > file.length - 300 ? 1 : 977) {
            assertThat(corruptionIn(holding(Arrays.copyOf(file, length))).file())
                    .as("%d bytes", length)
                    .isEqualTo(FILE);
        }
        assertThat(corruptionIn(holding(Arrays.copyOf(file, file.length + 1))).file())
                .isEqualTo(FILE);
    }

    @Test
    void misplaced_or_foreign_chunk_is_detected() throws IOException {
        byte[] content = new byte[3 * ChunkFormat.MAX_CONTENT_BYTES];
        new SplittableRandom(1).nextBytes(content);
        byte[] one = TestSnapshot.of(TestSnapshot.point(5, 2), content, 1).file();
        byte[] two = TestSnapshot.of(TestSnapshot.point(5, 2), content, 2).file();
        int chunk = ChunkFormat.HEADER_BYTES + ChunkFormat.MAX_CONTENT_BYTES;
        int first = one.length - ChunkFormat.HEADER_BYTES - ChunkFormat.END_BYTES - 3 * chunk;
        byte[] foreign = one.clone();
        System.arraycopy(two, first, foreign, first, chunk);
        assertThat(corruptionIn(holding(foreign)).offset()).isEqualTo(first);
        byte[] swapped = one.clone();
        System.arraycopy(one, first, swapped, first + chunk, chunk);
        assertThat(corruptionIn(holding(swapped)).offset()).isEqualTo(first + chunk);
        byte[] shorter = new byte[one.length - chunk];
        System.arraycopy(one, 0, shorter, 0, first + 2 * chunk);
        System.arraycopy(one, first + 3 * chunk, shorter, first + 2 * chunk, one.length - first - 3 * chunk);
        assertThat(corruptionIn(holding(shorter)).what()).contains("found chunk 3 where chunk 2 was expected");
    }

    @Test
    void snapshot_with_a_wrong_group_format_or_name_is_rejected() throws IOException {
        assertThatThrownBy(() -> FileSnapshotStore.find(holding(snapshot.file()), GROUP, 8, OPTIONS))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to group 0000000000000007, not to group 0000000000000008");
        Path elsewhere = FILE.resolveSibling("0000000000000006-0000000000000002.snapshot");
        assertThatThrownBy(() -> FileSnapshotStore.find(
                        MemoryDisk.holding(Map.of(elsewhere, snapshot.file())), GROUP, 7, OPTIONS))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("contains the snapshot of entry 5");
        byte[] newer = snapshot.file();
        ByteBuffer header = ByteBuffer.wrap(newer).putInt(8, 3);
        CRC32C crc = new CRC32C();
        crc.update(header.slice(0, 16));
        crc.update(header.slice(20, header.getInt(12) - 20));
        header.putInt(16, (int) crc.getValue());
        assertThatThrownBy(() -> FileSnapshotStore.find(holding(newer), GROUP, 7, OPTIONS))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(FILE + " has format version 3")
                .hasMessageContaining("newer version of Pando");
    }

    @Test
    void bit_flipped_during_a_read_is_detected() throws IOException {
        MemoryDisk disk = holding(snapshot.file());
        FileSnapshotStore store = FileSnapshotStore.find(disk, GROUP, 7, OPTIONS);
        try (SnapshotStore.Reader reader = store.open()) {
            assertThat(reader).isNotNull();
            disk.flipRead(1);
            assertThatThrownBy(() -> TestSnapshot.readAll(reader)).isInstanceOf(CorruptLogException.class);
        }
    }
}
