package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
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

/** Edits the live database file of a single member, as the superuser can. The member must never use the edit. */
@Tag("extended")
@Tag("real-clock")
final class OutsideEditTest {
    private static final String VALUES = "SELECT v FROM t";

    @TempDir
    Path dir;

    private String url;
    private Connection db;
    private Path file;

    @BeforeEach
    void start() throws Exception {
        url = "jdbc:pando:" + dir.resolve("data") + "?busy_timeout=60000";
        PandoDriver.start(url, SqlService.options(url));
        db = DriverManager.getConnection(url);
        rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (100)");
        try (Stream<Path> files = Files.walk(dir)) {
            file = files.filter(each -> each.endsWith("data.db-wal"))
                    .findAny()
                    .orElseThrow()
                    .resolveSibling("data.db");
        }
        assertThat(file.toFile().setWritable(true)).isTrue();
    }

    private void editWithSql() throws SQLException {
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
        editWithSql();

        assertThat(rows(db, VALUES)).isEqualTo("100");
    }

    @Test
    void writeNeverBuildsOnTheEdit() throws SQLException {
        editWithSql();

        assertThat(rows(db, "UPDATE t SET v = v + 1 RETURNING v")).isEqualTo("101");
    }

    @Test
    void exportNeverHasTheEdit() throws SQLException {
        editWithSql();
        Path export = dir.resolve("export.db");

        PandoDriver.export(url, export);

        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + export)) {
            assertThat(rows(plain, VALUES)).isEqualTo("100");
        }
    }

    /** Restarts the member, which moves a value into the file and empties the caches, and then overwrites the value. */
    private void overwriteAValue() throws Exception {
        rows(db, "CREATE TABLE words (v)", "INSERT INTO words VALUES ('committed')");
        restart();
        int offset = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("committed");
        assertThat(file.toFile().setWritable(true)).isTrue();
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            open.writeBytes("different");
        }
    }

    private void restart() throws SQLException {
        stop();
        PandoDriver.start(url, SqlService.options(url));
        db = DriverManager.getConnection(url);
        rows(db, "UPDATE t SET v = v");
    }

    @Test
    void writeNeverBuildsOnOverwrittenBytes() throws Exception {
        overwriteAValue();

        assertThat(rows(db, "INSERT INTO t SELECT v FROM words RETURNING v")).isEqualTo("committed");
    }

    @Test
    void exportNeverHasOverwrittenBytes() throws Exception {
        overwriteAValue();
        Path export = dir.resolve("export.db");

        PandoDriver.export(url, export);

        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + export)) {
            assertThat(rows(plain, "SELECT v FROM words")).isEqualTo("committed");
        }
    }

    @Test
    void overwrittenBytesDoNotSurviveARestart() throws Exception {
        overwriteAValue();

        restart();

        assertThat(rows(db, "SELECT v FROM words")).isEqualTo("committed");
    }

    @Test
    void firstStartAfterADeletionSucceeds() throws Exception {
        Files.delete(file);

        restart();

        assertThat(rows(db, VALUES)).isEqualTo("100");
    }
}
