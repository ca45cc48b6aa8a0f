package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses temporary tables on one member, and checks the writes that depend on them on a second one. */
@Tag("extended")
@Tag("real-clock")
final class TemporaryTablesTest {
    private ThreeMembers cluster;
    private Connection db;
    private Connection other;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        cluster = new ThreeMembers(dir, "10m");
        db = cluster.connect(1);
        other = cluster.connect(2);
        rows(db, "CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c')");
        rows(db, "CREATE TEMP TABLE ids (id)", "INSERT INTO ids VALUES (1), (3)");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        other.close();
        cluster.close();
    }

    @Test
    void tableBelongsToItsConnectionAndNeedsNoLock() throws SQLException {
        rows(other, "BEGIN", "DELETE FROM t");

        rows(db, "PRAGMA busy_timeout = 0", "INSERT INTO ids VALUES (2)");

        assertThat(rows(db, "SELECT v FROM t JOIN ids USING (id) ORDER BY v")).isEqualTo("a b c");
        try (Connection second = cluster.connect(1)) {
            assertThatThrownBy(() -> rows(second, "SELECT * FROM ids")).hasMessageContaining("no such table");
        }
    }

    @Test
    void joinSeesTheLatestCommitWhileAnEarlierResultIsOpen() throws SQLException {
        ResultSet earlier = db.createStatement().executeQuery("SELECT v FROM t JOIN ids USING (id) ORDER BY v");
        rows(other, "UPDATE t SET v = upper(v)");

        assertThat(rows(db, "SELECT v FROM t JOIN ids USING (id) ORDER BY v")).isEqualTo("A C");
        assertThat(Sql.text(earlier)).isEqualTo("a c");
    }

    @Test
    void writeThatDependsOnItReachesEveryMember() throws SQLException {
        rows(db, "DELETE FROM t WHERE id IN ids");

        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("b");
        assertThat(rows(db, "SELECT * FROM ids")).isEqualTo("1 3");
        assertThat(rows(other, "BEGIN", "DELETE FROM t", "SELECT name FROM sqlite_temp_master"))
                .isEmpty();
    }

    @Test
    void largeTableIsStagedWithTheWriteThatNeedsIt() throws SQLException {
        rows(
                db,
                "INSERT INTO ids WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)"
                        + " SELECT randomblob(1000) FROM n",
                "INSERT INTO t (v) SELECT id FROM ids");

        assertThat(rows(other, "SELECT hex(max(v)), count(*) - 3 FROM t"))
                .isEqualTo(rows(db, "SELECT hex(max(id)), count(*) FROM ids"));
    }

    @Test
    void tableHidesAStoredOneOfItsName() throws SQLException {
        rows(db, "CREATE TEMP TABLE t (id, v)", "INSERT INTO t VALUES (9, 'own')");
        rows(db, "BEGIN", "INSERT INTO main.t VALUES (4, 'd')", "DELETE FROM t", "COMMIT");

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("0");
        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("a b c d");
    }

    @Test
    void triggerFiresOnlyForItsConnectionAndItsWritesAreReplicated() throws SQLException {
        rows(db, "BEGIN", "CREATE TABLE u (v)");
        rows(db, "CREATE TEMP TRIGGER noted AFTER INSERT ON u BEGIN INSERT INTO t (v) VALUES (new.v); END", "COMMIT");

        rows(db, "INSERT INTO u VALUES ('own')");
        rows(other, "INSERT INTO u VALUES ('other')");

        assertThat(rows(other, "SELECT v FROM t WHERE id > 3")).isEqualTo("own");
    }

    @Test
    void triggerWhoseTableIsGoneBlocksNoWrite() throws SQLException {
        rows(db, "CREATE TEMP TRIGGER noted AFTER INSERT ON t BEGIN INSERT INTO ids VALUES (new.id); END");
        rows(other, "DROP TABLE t", "CREATE TABLE u (v)");

        rows(db, "INSERT INTO u SELECT * FROM ids");

        assertThat(rows(other, "SELECT * FROM u")).isEqualTo("1 3");
    }

    @Test
    void rollbacksUndoChangesBeforeAndAfterTheFirstWrite() throws SQLException {
        rows(db, "BEGIN", "INSERT INTO ids VALUES (4)", "SAVEPOINT s", "INSERT INTO ids VALUES (5)");
        rows(db, "DELETE FROM t WHERE id IN ids", "INSERT INTO ids VALUES (6)", "ROLLBACK TO s");
        assertThat(rows(db, "SELECT * FROM ids")).isEqualTo("1 3 4");

        rows(db, "CREATE TEMP TABLE later (v)", "ROLLBACK");

        assertThat(rows(db, "SELECT * FROM ids")).isEqualTo("1 3");
        assertThat(rows(db, "SELECT name FROM sqlite_temp_master")).isEqualTo("ids");
    }

    @Test
    void migrationRebuildsATableThroughATemporaryCopy() throws SQLException {
        rows(db, "BEGIN", "CREATE TEMPORARY TABLE copy AS SELECT * FROM t", "DROP TABLE t", "CREATE TABLE t (v)");
        rows(db, "INSERT INTO t SELECT v FROM copy", "DROP TABLE copy", "COMMIT");

        assertThat(rows(other, "SELECT * FROM t")).isEqualTo("a b c");
    }

    @Test
    void readOnlyTransactionSeesOneStateWithAndWithoutIt() throws Exception {
        db.setReadOnly(true);
        rows(db, "BEGIN", "SELECT * FROM t");
        elsewhere(() -> rows(other, "DELETE FROM t")).get();

        assertThat(rows(db, "SELECT v FROM t JOIN ids USING (id) ORDER BY v")).isEqualTo("a c");
    }

    @Test
    void readOnlyConnectionWritesOnlyItsTemporaryTables() throws SQLException {
        try (Connection reader = DriverManager.getConnection(cluster.urls.get(1) + "&mode=ro")) {
            rows(reader, "CREATE TEMP TABLE own (id)", "INSERT INTO own VALUES (2)");

            failsWith("25006", () -> rows(reader, "DELETE FROM t WHERE id IN own"));

            assertThat(rows(reader, "SELECT v FROM t WHERE id IN own")).isEqualTo("b");
        }
    }

    @Test
    void writeFailsIfItsTemporaryCopyMayBeOutdated() throws SQLException {
        try (Connection deferred = DriverManager.getConnection(cluster.urls.get(1) + "&transaction_mode=DEFERRED")) {
            rows(deferred, "BEGIN", "CREATE TEMP TABLE copy AS SELECT * FROM t");
            rows(other, "UPDATE t SET v = 'new'");

            failsWith(Sql.SERIALIZATION_FAILURE, () -> rows(deferred, "REPLACE INTO t SELECT * FROM copy"));
        }
        assertThat(rows(db, "SELECT DISTINCT v FROM t")).isEqualTo("new");
    }

    @Test
    void writeIsRefusedIfATableCannotBeCopied() throws SQLException {
        rows(db, "CREATE TEMP TABLE numbered (id INTEGER PRIMARY KEY AUTOINCREMENT)");
        rows(db, "INSERT INTO numbered VALUES (NULL)");

        assertThatThrownBy(() -> rows(db, "DELETE FROM t WHERE id IN numbered")).hasMessageContaining("AUTOINCREMENT");

        assertThat(rows(db, "DELETE FROM t WHERE id = 2", "SELECT v FROM t JOIN numbered USING (id)"))
                .isEqualTo("a");
    }

    @Test
    void connectionThatLosesItsTablesIsClosed() throws SQLException {
        PandoDriver.stop(cluster.urls.get(1));

        failsWith(Sql.CONNECTION_FAILURE, () -> rows(db, "SELECT * FROM ids"));

        assertThat(db.isClosed()).isTrue();
    }
}
