package dev.pando.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProbeTest {
    @Test
    void diskUseExcludesPreallocatedBlocks(@TempDir Path dir) throws IOException {
        byte[] segment = new byte[10 * 4096];
        segment[0] = 1;
        segment[2 * 4096 - 1] = 1;
        Files.write(Files.createDirectory(dir.resolve("log")).resolve("segment"), segment);
        Files.write(dir.resolve("vote"), new byte[] {1});

        assertThat(Probe.usedDiskBytes(dir)).isEqualTo(3 * 4096);
    }
}
