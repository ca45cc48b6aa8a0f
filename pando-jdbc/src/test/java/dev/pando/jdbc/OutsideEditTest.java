package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the live file of a cluster of one, as the superuser can. */
@Tag("extended")
@Tag("real-clock")
final class OutsideEditTest {
    private static final String VALUES = "SELECT v FROM t";

    @TempDir
    Path dir;

    private String url;
    private Connection db;

    @BeforeEach
    void startAndEdit() throws Exception {
        url = "jdbc:pando:" + dir.resolve("data") + "?busy_timeout=60000";
        PandoDriver.start(url, SqlService.options(url));
        db = DriverManager.getConnection(url);
        rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (100)");
        Path file;
        try (Stream<Path> files = Files.walk(dir)) {
            file = files.filter(each -> each.endsWith("data.db-wal"))
                    .findAny()
                    .orElseThrow()
                    .resolveSibling("data.db");
        }
        assertThat(file.toFile().setWritable(true)).isTrue();
        try (Connection tool = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            rows(tool, "UPDATE t SET v = 900");
        }
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(url);
    }

    @Test
    void readNeverSeesTheEdit() throws SQLException {
        assertThat(rows(db, VALUES)).isEqualTo("100");
    }

    @Test
    void writeNeverBuildsOnTheEdit() throws SQLException {
        assertThat(rows(db, "UPDATE t SET v = v + 1 RETURNING v")).isEqualTo("101");
    }

    @Test
    void exportNeverHasTheEdit() throws SQLException {
        Path export = dir.resolve("export.db");

        PandoDriver.export(url, export);

        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + export)) {
            assertThat(rows(plain, VALUES)).isEqualTo("100");
        }
    }
}
