package dev.pando.sqlite.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A regular file in place of the directory stands in for a noexec mount, which only root can create. */
@Tag("extended")
@Tag("real-clock")
final class NativeLibraryTest {
    @Test
    void anUnusableDirectoryIsNamedWithTheSetting(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        List<String> flags = List.of("-Dorg.sqlite.tmpdir=" + file);

        try (ChildJvm child =
                ChildJvm.start(flags, Start.class, directory.resolve("data").toString())) {
            assertThat(child.remainingOutput())
                    .contains("SQLite cannot load its native library from " + file + ". That directory must be"
                            + " writable, and must not be mounted noexec. To choose another, set the system property"
                            + " org.sqlite.tmpdir.");
        }
    }

    static final class Start {
        public static void main(String[] arguments) {
            Service.named("empty")
                    .transactional(Sqlite.schema("CREATE TABLE t (id INTEGER PRIMARY KEY)"))
                    .register(Raft.options())
                    .dataDir(Path.of(arguments[0]))
                    .start("127.0.0.1:0")
                    .close();
        }
    }
}
