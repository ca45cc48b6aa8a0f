package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Raft;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the SQL of transactions that need several log entries, on a cluster of one with small entries. */
@Tag("real-clock")
@Tag("extended")
final class LargeTransactionTest {
    private static final int ENTRY_BYTES = 64 << 10;

    /** So many rows of {@link #insert} fill about three entries. */
    private static final int MANY = 300;

    private static final String SUMMARY = "SELECT count(*), min(id), max(id) FROM t";

    @TempDir
    Path dir;

    private String url;
    private Connection db;

    @BeforeEach
    void start() throws SQLException {
        url = "jdbc:pando:" + dir.resolve("data") + "?foreign_keys=true";
        open();
        rows(db, "CREATE TABLE t (id INTEGER PRIMARY KEY, v)");
        db.setAutoCommit(false);
    }

    private void open() throws SQLException {
        PandoDriver.start(url, Raft.options().maxEntryBytes(ENTRY_BYTES));
        db = DriverManager.getConnection(url);
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(url);
    }

    private void insert(String table, int first, int count) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO " + table + " VALUES (?, ?)")) {
            for (int id = first; id < first + count; id++) {
                insert.setInt(1, id);
                insert.setString(2, "word" + id + " " + "x".repeat(500));
                insert.executeUpdate();
            }
        }
    }

    @Test
    void manyRowsAreCommittedAndSurviveARestart() throws SQLException {
        insert("t", 1, MANY);
        String expected =
                rows(db, "UPDATE t SET v = v || hex(randomblob(8)) || unixepoch('subsec')", "SELECT * FROM t");
        db.commit();

        stop();
        open();

        assertThat(rows(db, "SELECT * FROM t")).isEqualTo(expected);
    }

    @Test
    void valueThatIsLargerThanAnEntryIsStoredInAutoCommitMode() throws SQLException {
        byte[] photo = new byte[5 * ENTRY_BYTES];
        new SplittableRandom(1).nextBytes(photo);
        db.setAutoCommit(true);

        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (1, ?)")) {
            insert.setBytes(1, photo);
            assertThat(insert.executeUpdate()).isOne();
        }

        try (ResultSet row = db.createStatement().executeQuery("SELECT v FROM t")) {
            assertThat(row.getBytes(1)).isEqualTo(photo);
        }
    }

    @Test
    void savepointsUndoWritesThatAreInTheFile() throws SQLException {
        insert("t", 1, MANY);
        rows(db, "SAVEPOINT outer_one");
        insert("t", 1_000, MANY);
        rows(db, "SAVEPOINT inner_one");
        insert("t", 2_000, MANY);
        rows(db, "ROLLBACK TO inner_one");
        assertThat(rows(db, SUMMARY)).isEqualTo("600|1|1299");
        rows(db, "ROLLBACK TO outer_one");
        insert("t", 3_000, 1);
        db.commit();

        assertThat(rows(db, SUMMARY)).isEqualTo("301|1|3000");
    }

    @Test
    void transactionThatShrinksToOneEntryIsCommitted() throws SQLException {
        insert("t", 1, 1);
        rows(db, "SAVEPOINT s");
        insert("t", 1_000, MANY);
        rows(db, "ROLLBACK TO s");
        db.commit();

        assertThat(rows(db, SUMMARY)).isEqualTo("1|1|1");
    }

    @Test
    void failedStatementKeepsTheEarlierWrites() throws SQLException {
        insert("t", 1, MANY);

        failsWith("23505", () -> rows(db, "INSERT INTO t VALUES (1000, 0), (1, 0)"));

        insert("t", 2_000, MANY);
        db.commit();
        assertThat(rows(db, SUMMARY)).isEqualTo("600|1|2299");
    }

    @Test
    void failuresLateInAnImportUndoOnlyTheirOwnRows() throws SQLException {
        int rows = 6_000;
        try (PreparedStatement pair = db.prepareStatement("INSERT INTO t VALUES (?, 0), (?, abs(?))")) {
            for (int id = 0; id < rows; id += 2) {
                insertPair(pair, id, id + 1, 0);
            }
            failsWith("23505", () -> insertPair(pair, rows, 0, 0));
            assertThatThrownBy(() -> insertPair(pair, rows, Long.MAX_VALUE, 0)).hasMessageContaining("row id");
            assertThatThrownBy(() -> insertPair(pair, rows, rows + 1, Long.MIN_VALUE))
                    .hasMessageContaining("overflow");
            insertPair(pair, rows + 2, rows + 3, 0);
        }
        db.commit();

        assertThat(rows(db, SUMMARY)).isEqualTo("6002|0|6003");
    }

    private static void insertPair(PreparedStatement pair, long first, long second, long value) throws SQLException {
        pair.setLong(1, first);
        pair.setLong(2, second);
        pair.setLong(3, value);
        pair.executeUpdate();
    }

    @Test
    void rollbackLeavesNoRowAndNoFile() throws Exception {
        insert("t", 1, MANY);

        db.rollback();

        assertThat(rows(db, SUMMARY)).isEqualTo("0|null|null");
        try (Stream<Path> files = Files.walk(dir)) {
            assertThat(files).noneMatch(file -> file.getFileName().toString().startsWith("spool-"));
        }
    }

    @Test
    void tableIsRebuiltAndDropped() throws SQLException {
        insert("t", 1, MANY);
        rows(db, "CREATE TABLE u (id INTEGER PRIMARY KEY, v)", "INSERT INTO u SELECT * FROM t", "DROP TABLE t");
        rows(db, "ALTER TABLE u RENAME TO t", "CREATE INDEX by_value ON t (v)");
        insert("t", 1_000, MANY);
        db.commit();

        assertThat(rows(db, SUMMARY)).isEqualTo("600|1|1299");
        assertThat(rows(db, "PRAGMA integrity_check")).isEqualTo("ok");
    }

    @Test
    void fullTextIndexHasEveryRow() throws SQLException {
        rows(db, "CREATE VIRTUAL TABLE words USING fts5 (id, v)");
        insert("words", 1, MANY);
        db.commit();

        assertThat(rows(db, "SELECT id FROM words WHERE words MATCH 'word1 OR word300'"))
                .isEqualTo("1 300");
    }

    @Test
    void databaseFileShrinksAfterADeletion() throws Exception {
        rows(db, "INSERT INTO t VALUES (0, zeroblob(10000000))");
        db.commit();

        rows(db, "DELETE FROM t");
        insert("t", 1, MANY);
        db.commit();

        assertThat(liveFileBytes()).isLessThan(1_000_000);
    }

    private long liveFileBytes() throws Exception {
        try (Stream<Path> files = Files.walk(dir.resolve("data/state-machines"))) {
            return Files.size(
                    files.filter(file -> file.endsWith("data.db")).findAny().orElseThrow());
        }
    }

    @Test
    void deferredForeignKeyIsCheckedAtTheEnd() throws SQLException {
        rows(db, "CREATE TABLE c (id REFERENCES t DEFERRABLE INITIALLY DEFERRED, v)");
        insert("c", 1, MANY);
        insert("t", 2, MANY - 1);

        failsWith("23503", db::commit);

        insert("t", 1, 1);
        db.commit();
        assertThat(rows(db, "SELECT count(*) FROM c JOIN t USING (id)")).isEqualTo("300");
    }

    @Test
    void tableOfTheChunksIsHiddenAndProtected() throws SQLException {
        insert("t", 1, MANY);
        db.commit();

        assertThat(rows(db, "SELECT name FROM sqlite_master")).isEqualTo("t");
        try (ResultSet tables = db.getMetaData().getTables(null, null, "pando%", null)) {
            assertThat(tables.next()).isFalse();
        }
        failsWith(Sql.NOT_ALLOWED, () -> rows(db, "INSERT INTO pando_chunks VALUES (0, x'00')"));
        failsWith(Sql.NOT_ALLOWED, () -> rows(db, "DROP TABLE pando_chunks"));
    }

    @Test
    void smallAndLargeCommitsAlternate() throws SQLException {
        for (int round = 0; round < 3; round++) {
            insert("t", 1_000 * round, 1);
            db.commit();
            insert("t", 1_000 * round + 1, MANY >> round);
            db.commit();
        }

        assertThat(rows(db, SUMMARY)).isEqualTo("528|0|2075");
    }
}
