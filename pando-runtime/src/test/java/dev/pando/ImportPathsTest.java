package dev.pando;

import static dev.pando.SumFile.TYPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an import treats symbolic links and the top directory of a volume. */
@Tag("real-clock")
final class ImportPathsTest {
    private static final RaftOptions OPTIONS = Raft.options().machineInDirectory(TYPE, SumFile::new);

    @TempDir
    Path dir;

    private Path database(String content) throws IOException {
        Path database = Files.createDirectories(dir.resolve("old").resolve("data"));
        Files.writeString(database.resolve("sum"), content);
        return database;
    }

    private Backup importFrom(Path database) throws IOException {
        return OPTIONS.importDatabases(Map.of(TYPE, database), dir.resolve("import.backup"));
    }

    @Test
    void backupInsideTheDatabaseIsRejectedAlsoThroughALink() throws IOException {
        Path database = database("1");
        Path link = Files.createSymbolicLink(dir.resolve("link"), database);

        assertThatThrownBy(() -> OPTIONS.importDatabases(Map.of(TYPE, link), database.resolve("backup")))
                .hasMessageContaining("outside the database");
        assertThatThrownBy(() -> OPTIONS.importDatabases(Map.of(TYPE, database), link.resolve("new/backup")))
                .hasMessageContaining("outside the database");
        assertThat(database.toFile().list()).containsExactly("sum");
    }

    @Test
    void backupIsWrittenWhereTheFileSystemResolvesItsPath() throws IOException {
        Path database = database("1");
        Path backup = Files.createSymbolicLink(dir.resolve("link"), database).resolve("../new (1)/backup");

        assertThat(OPTIONS.importDatabases(Map.of(TYPE, database), backup)).isEqualTo(Backup.verify(backup));
    }

    @ParameterizedTest
    @ValueSource(strings = {"unmounted", "."})
    void brokenOrCircularLinkInTheDatabaseIsRejected(String target) throws IOException {
        Path database = database("1");
        Path link = Files.createSymbolicLink(database.resolve("log"), Path.of(target));

        assertThatThrownBy(() -> importFrom(database))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(link + " is a link");
    }

    @Test
    void lostAndFoundOfAVolumeIsNotRead() throws IOException {
        Path database = database("1");
        Path lostAndFound = Files.createDirectory(database.resolve("lost+found"));
        Files.createSymbolicLink(lostAndFound.resolve("unreadable"), lostAndFound);

        assertThat(importFrom(database)).isEqualTo(Backup.verify(dir.resolve("import.backup")));
    }
}
