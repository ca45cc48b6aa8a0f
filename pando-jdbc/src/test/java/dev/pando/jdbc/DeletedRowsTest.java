package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Searches the bytes of an export for a value that the database no longer has. */
@Tag("real-clock")
@Tag("extended")
final class DeletedRowsTest {
    private static final String ERASED = "xerasedx";
    private static final String ROWS = "INSERT INTO t (v) VALUES ('ann'), ('xerasedx'), ('bob');";
    private static final String DELETE = "DELETE FROM t WHERE v = 'xerasedx';";

    /** The number whose bytes are {@link #ERASED}. */
    private static final String ID = "0x7865726173656478";

    /**
     * One way to remove a value from the database.
     *
     * @param script stores {@link #ERASED} among other data, and then removes it
     * @param kept the rows that the query must return from the export
     */
    record Erasure(String script, String query, String kept) {}

    static Stream<Erasure> erasures() {
        String all = "SELECT rowid, v FROM t";
        String search = all + " WHERE t MATCH 'ann OR bob'";
        return Stream.of(
                new Erasure("CREATE TABLE t (v);" + ROWS + DELETE, all, "1|ann 3|bob"),
                new Erasure(
                        "CREATE TABLE t (v);" + ROWS + "UPDATE t SET v = 'a longer value' WHERE rowid = 2",
                        all,
                        "1|ann 2|a longer value 3|bob"),
                new Erasure(
                        "CREATE TABLE t (v); CREATE TABLE xerasedx (v);" + ROWS + DELETE + "DROP TABLE xerasedx",
                        all,
                        "1|ann 3|bob"),
                new Erasure(
                        "CREATE TABLE t (v UNIQUE);" + ROWS + "ANALYZE;" + DELETE,
                        "SELECT stat FROM sqlite_stat1",
                        "3 1"),
                new Erasure("CREATE VIRTUAL TABLE t USING fts5 (v);" + ROWS + DELETE, search, "1|ann 3|bob"),
                new Erasure("CREATE VIRTUAL TABLE t USING fts4 (v);" + ROWS + DELETE, search, "1|ann 3|bob"),
                new Erasure(
                        "CREATE VIRTUAL TABLE t USING fts5 (v, content = '', contentless_delete = 1);" + ROWS
                                + "DELETE FROM t WHERE rowid = 2",
                        "SELECT rowid FROM t WHERE t MATCH 'ann OR bob'",
                        "1 3"),
                new Erasure(
                        "CREATE VIRTUAL TABLE t USING rtree (id, x0, x1, +v); INSERT INTO t VALUES (1, 2, 3, 'ann'),"
                                + " (" + ID + ", 4, 5, 'x'); DELETE FROM t WHERE id = " + ID,
                        "SELECT *, rtreecheck('t') FROM t WHERE x0 < 9",
                        "1|2.0|3.0|ann|ok"));
    }

    @ParameterizedTest
    @MethodSource("erasures")
    void exportHasTheRemainingRowsAndNoTraceOfTheOthers(Erasure erasure, @TempDir Path dir)
            throws IOException, SQLException {
        Path file = dir.resolve("export.db");
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir.resolve("data"));
                Connection db = source.getConnection()) {
            db.createStatement().executeUpdate(erasure.script);
            PandoDriver.export(source.getUrl(), file);
        }

        assertThat(Files.readString(file, ISO_8859_1).contains(ERASED)).isFalse();
        try (Connection export = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            assertThat(rows(export, erasure.query)).isEqualTo(erasure.kept);
            assertThat(rows(export, "PRAGMA integrity_check")).isEqualTo("ok");
        }
    }
}
