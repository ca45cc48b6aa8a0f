package dev.pando.storage.permissions;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class PrivateFilesTest {
    @TempDir
    Path dir;

    /** Returns three directories and then two files. */
    private static List<Path> createIn(Path root) throws IOException {
        PrivateFiles.createDirectories(root.resolve("a/b"));
        PrivateFiles.createDirectory(root.resolve("c"));
        PrivateFiles.createFile(root.resolve("d"));
        PrivateFiles.open(root.resolve("e"), CREATE_NEW, WRITE).close();
        return List.of("a", "a/b", "c", "d", "e").stream().map(root::resolve).toList();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX modes")
    void onlyTheOwnerCanAccessWhatIsCreated() throws IOException {
        assertThat(createIn(dir))
                .extracting(path -> PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .containsExactly("rwx------", "rwx------", "rwx------", "rw-------", "rw-------");
    }

    @Test
    void fileSystemWithoutModesIsSupported() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(dir.resolve("files.zip"), Map.of("create", "true"))) {
            assertThat(zip.supportedFileAttributeViews()).doesNotContain("posix");
            assertThat(createIn(zip.getPath("/"))).allMatch(Files::exists);
        }
    }
}
