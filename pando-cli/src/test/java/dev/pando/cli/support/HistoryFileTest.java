package dev.pando.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
final class HistoryFileTest {
    @Test
    void newAndExistingFilesAreOnlyForTheirOwner(@TempDir Path dir) throws IOException {
        Path existing = Files.writeString(dir.resolve("existing"), "status\n");
        Files.setPosixFilePermissions(existing, PosixFilePermissions.fromString("rw-r--r--"));

        for (Path file : new Path[] {existing, dir.resolve("new")}) {
            assertThat(Files.getPosixFilePermissions(HistoryFile.prepared(file)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(existing).hasContent("status\n");
    }
}
