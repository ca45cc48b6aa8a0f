package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.PandoClient;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves data between plain SQLite files and clusters. */
@Tag("real-clock")
@Tag("extended")
final class ImportExportTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<String> urls = new ArrayList<>();

    /** The plain SQLite file to import. Its table has the rows "a" and "b". */
    private Path old;

    /** Stays open, so that its commits are only in the write-ahead log. */
    private Connection plain;

    @BeforeEach
    void createOldFile() throws SQLException {
        old = dir.resolve("old app.db");
        plain = DriverManager.getConnection("jdbc:sqlite:" + old);
        rows(
                plain,
                "PRAGMA journal_mode = WAL",
                "PRAGMA user_version = 7",
                "CREATE TABLE notes (text)",
                "INSERT INTO notes (rowid, text) VALUES (5, 'a'), (9, 'b')");
    }

    @AfterEach
    void stop() throws SQLException {
        plain.close();
        urls.forEach(PandoDriver::stop);
    }

    private String url(String name, String parameters) {
        String url = "jdbc:pando:" + dir.resolve(name) + "?" + parameters;
        urls.add(url);
        return url;
    }

    private static String run(String url, String... statements) throws SQLException {
        try (Connection db = DriverManager.getConnection(url)) {
            return rows(db, statements);
        }
    }

    @Test
    void onlyTheFirstStartImportsTheFile() throws SQLException {
        String url = url("data", "import=" + old);

        assertThat(run(url, "SELECT rowid, text FROM notes")).isEqualTo("5|a 9|b");
        assertThat(run(url, "PRAGMA user_version")).isEqualTo("7");
        run(url, "DELETE FROM notes WHERE text = 'a'");
        PandoDriver.stop(url);

        assertThat(run(url, "SELECT text FROM notes")).isEqualTo("b");
        assertThat(rows(plain, "SELECT text FROM notes")).isEqualTo("a b");
        assertThat(dir).isDirectoryNotContaining("glob:**/pando-import-*");
    }

    @Test
    void failedImportLeavesNoCluster() throws IOException, SQLException {
        Path text = Files.writeString(dir.resolve("notes.txt"), "no database ".repeat(100));

        assertThatThrownBy(() -> run(url("data", "import=" + text))).hasMessageContaining("Could not import");
        assertThatThrownBy(() -> run(url("data", "import=missing.db"))).hasMessageContaining("missing.db");

        assertThat(run(url("data", "import=" + old), "SELECT text FROM notes")).isEqualTo("a b");
    }

    @Test
    void exportIsAPlainFileWithOnlyCommittedRows() throws SQLException {
        String url = url("data", "import=" + old);
        Path file = dir.resolve("export 1.db");
        try (Connection writer = DriverManager.getConnection(url)) {
            rows(writer, "INSERT INTO notes VALUES ('c')", "BEGIN", "DELETE FROM notes");
            PandoDriver.export(url, file);
        }

        assertThat(run("jdbc:sqlite:" + file, "SELECT rowid, text FROM notes")).isEqualTo("5|a 9|b 10|c");
        assertThat(run("jdbc:sqlite:" + file, "SELECT name FROM sqlite_schema")).isEqualTo("notes");
        assertThatThrownBy(() -> PandoDriver.export(url, file)).hasMessageContaining("already exists");
        assertThat(run(url("second", "import=" + file), "SELECT count(*) FROM notes"))
                .isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"export.db-wal", "export.db-journal"})
    void exportIsRefusedBesideTheLeftoverOfAnotherDatabase(String name) throws IOException, SQLException {
        String url = url("data", "import=" + old);
        run(url, "SELECT 1");
        Path leftover = Files.writeString(dir.resolve(name), "pages");

        assertThatThrownBy(() -> PandoDriver.export(url, dir.resolve("export.db")))
                .hasMessageContaining(leftover.toString());

        assertThat(dir.resolve("export.db")).doesNotExist();
        assertThat(leftover).hasContent("pages");
    }

    @Test
    void exportOfAMistypedDirectoryCreatesNothing() {
        assertThatThrownBy(() -> PandoDriver.export(url("typo", ""), dir.resolve("export.db")))
                .hasMessageContaining("has no member's data");
        assertThat(dir.resolve("typo")).doesNotExist();
    }

    @Test
    void newClusterStartsFromABackup() throws IOException, SQLException {
        String address = ports.address();
        run(url("data", "found=true&listen=" + address + "&import=" + old), "INSERT INTO notes VALUES ('c')");
        Path backup = dir.resolve("notes.backup");
        try (PandoClient client = PandoClient.connect(address);
                OutputStream out = Files.newOutputStream(backup)) {
            client.backup(out);
        }

        assertThat(run(url("restored", "restore=" + backup), "SELECT text FROM notes"))
                .isEqualTo("a b c");
    }

    @Test
    void peersImportOnceAndAWipedOneRejoinsWithTheLaterRows() throws Exception {
        List<String> addresses = List.of(ports.address(), ports.address(), ports.address());
        String common = "&election-timeout=1s&import=" + old + "&peers=" + String.join(",", addresses);
        List<Future<String>> starts = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            String url = url("peer" + i, "advertise=" + addresses.get(i) + common);
            starts.add(elsewhere(() -> run(url, "INSERT INTO notes VALUES ('new')")));
        }
        for (Future<String> start : starts) {
            start.get();
        }
        PandoDriver.stop(urls.get(0));

        String wiped = url("wiped", "advertise=" + addresses.get(0) + common);

        assertThat(run(wiped, "SELECT text FROM notes")).isEqualTo("a b new new new");
    }

    @Test
    void clusterOfOneGrowsWithItsData() throws SQLException {
        String alone = url("first", "import=" + old);
        run(alone, "INSERT INTO notes VALUES ('c')");
        PandoDriver.stop(alone);
        String address = ports.address();

        run(url("first", "listen=" + address), "INSERT INTO notes VALUES ('d')");

        assertThat(run(url("second", "listen=127.0.0.1:0&join=" + address), "SELECT text FROM notes"))
                .isEqualTo("a b c d");
    }
}
