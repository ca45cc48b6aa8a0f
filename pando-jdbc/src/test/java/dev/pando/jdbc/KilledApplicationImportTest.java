package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports the files that an application leaves if it is killed during a transaction. */
@Tag("real-clock")
@Tag("extended")
final class KilledApplicationImportTest {
    @TempDir
    Path live;

    @TempDir
    Path left;

    @TempDir
    Path data;

    private void killDuringAnUpdate(String journalMode) throws IOException, SQLException {
        try (Connection old = DriverManager.getConnection("jdbc:sqlite:" + live.resolve("old.db"))) {
            rows(
                    old,
                    "PRAGMA journal_mode = " + journalMode,
                    "PRAGMA cache_size = 2",
                    "CREATE TABLE pages (state, body)",
                    "WITH n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)"
                            + " INSERT INTO pages SELECT 'old', zeroblob(3000) FROM n",
                    "BEGIN",
                    "UPDATE pages SET state = 'new'");
            for (Path file : filesIn(live)) {
                Files.copy(file, left.resolve(file.getFileName()));
            }
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.toString().endsWith(".pando-used"))
                    .toList();
        }
    }

    private Map<Path, Integer> hashes() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        for (Path file : filesIn(left)) {
            hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
        }
        return hashes;
    }

    private void importsTheCommittedRows(Path file) throws IOException, SQLException {
        Map<Path, Integer> before = hashes();
        for (int start = 1; start <= 2; start++) {
            try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + data + "?import=" + file);
                    Connection db = source.getConnection()) {
                assertThat(rows(db, "SELECT state, count(*) FROM pages GROUP BY state"))
                        .isEqualTo("old|200");
            }
        }
        assertThat(hashes()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE", "PERSIST", "WAL"})
    void committedRowsAreImportedAndTheOriginalsStayUnchanged(String journalMode) throws IOException, SQLException {
        killDuringAnUpdate(journalMode);

        importsTheCommittedRows(left.resolve("old.db"));
    }

    @Test
    void logWithoutItsIndexIsFoundBesideTheTargetOfALink() throws IOException, SQLException {
        killDuringAnUpdate("WAL");
        Files.delete(left.resolve("old.db-shm"));

        importsTheCommittedRows(Files.createSymbolicLink(live.resolve("link.db"), left.resolve("old.db")));
    }
}
