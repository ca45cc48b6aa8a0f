package dev.pando.storage.wal.format;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SegmentFileTest {
    /** A member starts a repair only for a {@link CorruptLogException}, not for any other I/O error. */
    @Test
    void aReadErrorAtTheEndOfTheLogIsReportedAsCorruption() throws IOException {
        Path path = Path.of("/log/segment");
        long end = 2L * Disk.BLOCK_BYTES;
        MemoryDisk disk = MemoryDisk.holding(Map.of(path, new byte[4 * Disk.BLOCK_BYTES]));
        disk.loseBlock(path, end);

        try (SegmentFile file = SegmentFile.open(disk, path)) {
            assertThatThrownBy(() -> file.isLost(end, end))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageContaining("the disk returned a read error");
        }
    }
}
