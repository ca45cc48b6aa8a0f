package dev.pando.internal.evolution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fingerprint of an application's build depends on its code, and not on where it is installed. */
final class BuildFingerprintTest {
    @Test
    void jarsDifferOnlyByTheirContent(@TempDir Path root) throws IOException {
        assertThat(ofJar(root.resolve("a.jar"), 1))
                .isEqualTo(ofJar(root.resolve("b.jar"), 1))
                .isNotEqualTo(ofJar(root.resolve("c.jar"), 2));
    }

    @Test
    void directoriesDifferOnlyByTheirClasses(@TempDir Path root) throws IOException {
        assertThat(ofDirectory(root.resolve("a"), "old"))
                .isEqualTo(ofDirectory(root.resolve("b"), "old"))
                .isNotEqualTo(ofDirectory(root.resolve("c"), "new"));
    }

    private static long ofJar(Path jar, int code) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry("app/Receipts.class"));
            out.write(code);
        }
        return BuildFingerprint.ofPath(jar.toFile());
    }

    private static long ofDirectory(Path directory, String code) throws IOException {
        Files.createDirectories(directory.resolve("app"));
        Files.writeString(directory.resolve("app/Receipts.class"), code);
        Files.writeString(directory.resolve("member.properties"), directory.toString());
        return BuildFingerprint.ofPath(directory.toFile());
    }
}
