package dev.pando.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsDirectoryTest {
    @Test
    void directoryWithSeveralHoldersHasNoOnlyCertificate(@TempDir Path path) throws IOException {
        TlsDirectory directory = new TlsDirectory(path);
        Path first = Files.createFile(path.resolve("member-a.crt"));
        assertThat(directory.onlyCertificate()).contains(first);

        Files.createFile(path.resolve("client-ann.crt"));
        assertThat(directory.onlyCertificate()).isEmpty();
    }
}
