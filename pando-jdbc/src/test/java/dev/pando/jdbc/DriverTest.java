package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the driver's transactions, URL options and errors on a cluster of one member. */
@Tag("real-clock")
final class DriverTest {
    // SQL states
    private static final String UNIQUE_VIOLATION = "23505";
    private static final String FOREIGN_KEY_VIOLATION = "23503";
    private static final String SERIALIZATION_FAILURE = "40001";
    private static final String QUERY_CANCELED = "57014";
    private static final String CONNECTION_FAILURE = "08006";

    @TempDir
    Path dir;

    private final List<Connection> opened = new ArrayList<>();
    private String url;
    private Connection db;

    @BeforeEach
    void open() throws SQLException {
        url = "jdbc:pando:" + dir.resolve("data") + "?lease=300ms";
        db = connect("");
        rows(db, "CREATE TABLE t (id INTEGER PRIMARY KEY, v UNIQUE)", "INSERT INTO t VALUES (1, 10), (2, 20)");
    }

    private Connection connect(String parameters) throws SQLException {
        Connection connection = DriverManager.getConnection(url + parameters);
        opened.add(connection);
        return connection;
    }

    @AfterEach
    void close() throws SQLException {
        for (Connection connection : opened) {
            connection.close();
        }
        PandoDriver.stop(url);
    }

    @Test
    void dataSurvivesAStopAndOldConnectionsFail() throws SQLException {
        PandoDriver.stop(url);

        assertThat(db.isValid(1)).isFalse();
        failsWith(CONNECTION_FAILURE, () -> rows(db, "SELECT * FROM t"));
        assertThat(rows(connect(""), "SELECT v FROM t")).isEqualTo("10 20");
    }

    /** On plain sqlite-jdbc, each later statement commits at once, also for the pool's next borrower. */
    @Test
    void connectionStaysTransactionalAfterAStatementHasRolledBack() throws SQLException {
        db.setAutoCommit(false);
        failsWith(UNIQUE_VIOLATION, () -> rows(db, "INSERT OR ROLLBACK INTO t VALUES (1, 0)"));
        db.rollback();
        rows(db, "DELETE FROM t");
        db.rollback();

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("2");
    }

    @Test
    void preparedQuerySeesEachLaterCommit() throws SQLException {
        PreparedStatement query = connect("&consistency=local").prepareStatement("SELECT max(v) FROM t");
        for (int value = 21; value < 24; value++) {
            rows(db, "INSERT INTO t (v) VALUES (" + value + ")");

            try (ResultSet result = query.executeQuery()) {
                assertThat(Sql.text(result)).isEqualTo(Integer.toString(value));
            }
        }
    }

    @Test
    void optionsAfterAnotherSeparatorCreateNoDirectory() {
        assertThatThrownBy(() -> DriverManager.getConnection("jdbc:pando:" + dir + "/other;consistency=local"))
                .hasMessageContaining("question mark");
    }

    @Test
    void transactionSeesItsOwnWritesAndOthersDoNot() throws SQLException {
        db.setAutoCommit(false);
        PreparedStatement insert = db.prepareStatement("INSERT INTO t (v) VALUES (?)");
        insert.setInt(1, 30);
        insert.executeUpdate();

        assertThat(Sql.text(insert.getGeneratedKeys())).isEqualTo("3");
        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("3");
        assertThat(rows(connect(""), "SELECT count(*) FROM t")).isEqualTo("2");
        db.commit();
        assertThat(rows(connect(""), "SELECT count(*) FROM t")).isEqualTo("3");
    }

    @Test
    void stalledTransactionCommitsIfItsResultsAreUnchanged() throws Exception {
        db.setAutoCommit(false);
        rows(db, "SELECT v FROM t WHERE id = 1");
        String token = rows(db, "UPDATE t SET v = hex(randomblob(8)) WHERE id = 1 RETURNING v");
        Connection other = connect("");

        elsewhere(() -> rows(other, "UPDATE t SET v = 21 WHERE id = 2")).get();
        db.commit();

        assertThat(rows(other, "SELECT v FROM t ORDER BY id")).isEqualTo(token + " 21");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT v FROM t WHERE id = 1; INSERT INTO t VALUES (5, 50)",
                "INSERT INTO t VALUES (5, 50); SELECT v FROM t WHERE id = 1",
                "UPDATE t SET v = 0 WHERE v = 10",
                "INSERT INTO t VALUES (5, 50); SAVEPOINT s; SELECT v FROM t WHERE id = 1; ROLLBACK TO s"
            })
    void stalledTransactionFailsIfAnotherHasChangedWhatItSaw(String script) throws Exception {
        db.setAutoCommit(false);
        rows(db, script.split(";"));
        Connection other = connect("");

        elsewhere(() -> rows(other, "UPDATE t SET v = 11 WHERE id = 1")).get();

        failsWith(SERIALIZATION_FAILURE, db::commit);
        assertThat(rows(db, "SELECT v FROM t ORDER BY id")).isEqualTo("11 20");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT id FROM t ORDER BY random() LIMIT 1", "SELECT count(*) FROM due"})
    void stalledTransactionFailsIfASecondRunCannotCheckItsRead(String read) throws Exception {
        rows(db, "CREATE VIEW due AS SELECT id FROM t WHERE v < unixepoch()");
        db.setAutoCommit(false);
        rows(db, read);
        Connection other = connect("");
        elsewhere(() -> rows(other, "UPDATE t SET v = 11 WHERE id = 1")).get();

        failsWith(SERIALIZATION_FAILURE, () -> rows(db, "INSERT INTO t VALUES (5, 50)"));
    }

    @Test
    void transactionThatCannotRegainTheLockKeepsNoWrite() throws Exception {
        Connection stalled = connect("");
        stalled.setAutoCommit(false);
        PreparedStatement credit = stalled.prepareStatement("UPDATE t SET v = v + 1 WHERE id = 2");
        rows(stalled, "UPDATE t SET v = v - 1 WHERE id = 1");
        elsewhere(() -> rows(db, "BEGIN", "DELETE FROM t WHERE id = 9")).get();

        Thread.currentThread().interrupt(); // ends the wait for the lock, as busy_timeout does
        assertThatThrownBy(credit::execute).isInstanceOf(SQLException.class);
        assertThat(Thread.interrupted()).isTrue();
        rows(db, "ROLLBACK");

        assertThatThrownBy(stalled::commit).isInstanceOf(SQLException.class);
        assertThat(rows(db, "SELECT v FROM t ORDER BY id")).isEqualTo("10 20");
    }

    @Test
    void clockOfAWriteIsNotThatOfItsPreparation() throws SQLException {
        db.setAutoCommit(false);
        String now = "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)";
        PreparedStatement insert = db.prepareStatement("INSERT INTO t (v) VALUES (" + now + ") RETURNING v");
        rows(db, "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100000) SELECT max(i) FROM n");
        long beforeMs = System.currentTimeMillis();

        assertThat(insert.executeQuery().getLong(1)).isGreaterThanOrEqualTo(beforeMs);
    }

    @Test
    void failedWritesBeyondTheHistorysLimitStillAllowACommit() throws SQLException {
        db.setAutoCommit(false);
        PreparedStatement duplicate = db.prepareStatement("INSERT INTO t VALUES (1, ?)");
        duplicate.setBytes(1, new byte[500_000]);
        for (int i = 0; i < 80; i++) {
            failsWith(UNIQUE_VIOLATION, duplicate::execute);
        }
        rows(db, "INSERT INTO t VALUES (3, 30)");
        db.commit();

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("3");
    }

    @Test
    void batchThatOutlastsManyLeasesEnds() throws SQLException {
        String brief = "jdbc:pando:" + dir.resolve("brief") + "?lease=1ms";
        try (PandoDataSource source = new PandoDataSource(brief);
                Connection alone = source.getConnection()) {
            rows(alone, "CREATE TABLE t (v)", "BEGIN");
            PreparedStatement insert = alone.prepareStatement("INSERT INTO t VALUES (1)");
            for (int i = 0; i < 20_000; i++) {
                insert.addBatch();
            }
            insert.executeBatch();

            assertThat(rows(alone, "COMMIT", "SELECT count(*) FROM t")).isEqualTo("20000");
        }
    }

    @Test
    void errorOfABatchHasItsState() throws SQLException {
        Statement batch = db.createStatement();
        batch.addBatch("INSERT INTO t VALUES (1, 1)");

        failsWith(UNIQUE_VIOLATION, batch::executeBatch);
    }

    @Test
    void secondWriterOnOneThreadFailsAtOnceUnlessTheFirstHasOnlyRead() throws SQLException {
        Connection other = connect("");
        db.setAutoCommit(false);
        rows(db, "SELECT v FROM t WHERE id = 1");
        rows(other, "INSERT INTO t VALUES (3, 30)");
        rows(db, "INSERT INTO t VALUES (4, 40)");

        assertThatThrownBy(() -> rows(other, "DELETE FROM t")).hasMessageContaining("this same thread");
        db.commit();
        assertThat(rows(other, "SELECT count(*) FROM t")).isEqualTo("4");
    }

    @Test
    void readOnlyTransactionKeepsItsSnapshotAndDelaysNoWriter() throws SQLException {
        db.setReadOnly(true);
        db.setAutoCommit(false);
        ResultSet open = db.createStatement().executeQuery("SELECT v FROM t ORDER BY id");

        rows(connect("&busy_timeout=60000"), "DELETE FROM t");

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("2");
        db.commit();
        assertThat(Sql.text(open)).isEqualTo("10 20");
        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void eachConnectionKeepsItsLastRowIdAndChanges() throws SQLException {
        rows(db, "INSERT INTO t VALUES (7, 70)", "UPDATE t SET v = v + 1");
        rows(connect(""), "INSERT INTO t VALUES (9, 90)");

        assertThat(rows(db, "SELECT last_insert_rowid(), changes()")).isEqualTo("7|3");
        assertThat(rows(db, "INSERT INTO t (v) VALUES (last_insert_rowid()) RETURNING v"))
                .isEqualTo("7");
    }

    /** Another connection has inserted the row 9 in between, which a write must neither report nor hide. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "UPDATE t SET v = v + 1; 7",
                "INSERT OR IGNORE INTO t VALUES (9, 0); 7",
                "INSERT INTO t VALUES (9, 0) ON CONFLICT DO UPDATE SET v = 1; 7",
                "INSERT INTO keyed VALUES (9); 7",
                "INSERT INTO child VALUES (9); 9",
                "INSERT INTO child SELECT id FROM t; 9",
                "INSERT INTO child VALUES (last_insert_rowid() + 1); 8",
                "CREATE TABLE later (v); 7"
            })
    void lastRowIdChangesOnlyWithTheConnectionsOwnInsert(String write, String expected) throws SQLException {
        rows(db, "CREATE TABLE keyed (id PRIMARY KEY) WITHOUT ROWID", "CREATE TABLE child (id INTEGER PRIMARY KEY)");
        rows(db, "INSERT INTO t VALUES (7, 70)");
        rows(connect(""), "INSERT INTO t VALUES (9, 90)");

        assertThat(rows(db, "BEGIN", write, "SELECT last_insert_rowid()")).isEqualTo(expected);
        assertThat(rows(db, "COMMIT", "SELECT last_insert_rowid()")).isEqualTo(expected);
    }

    @Test
    void insertOfATriggerLeavesTheLastRowId() throws SQLException {
        rows(db, "CREATE TRIGGER copy AFTER DELETE ON t BEGIN INSERT INTO t VALUES (20, 0); END");
        rows(db, "INSERT INTO t VALUES (7, 70)");
        rows(connect(""), "INSERT INTO t VALUES (9, 90)");

        assertThat(rows(db, "DELETE FROM t WHERE id = 1", "SELECT last_insert_rowid()"))
                .isEqualTo("7");
    }

    @Test
    void foreignKeysFollowEachConnectionsSetting() throws SQLException {
        Connection enforcing = connect("&foreign_keys=on");
        rows(
                db,
                "CREATE TABLE c (t REFERENCES t ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED)",
                "INSERT INTO c VALUES (1), (2), (8)");

        failsWith(FOREIGN_KEY_VIOLATION, () -> rows(enforcing, "INSERT INTO c VALUES (9)"));
        rows(enforcing, "BEGIN", "INSERT INTO c VALUES (9)");
        failsWith(FOREIGN_KEY_VIOLATION, () -> rows(enforcing, "COMMIT"));
        rows(enforcing, "INSERT INTO t VALUES (9, 90)", "DELETE FROM t WHERE id = 1", "COMMIT");
        rows(
                enforcing,
                "PRAGMA foreign_keys = OFF",
                "BEGIN",
                "CREATE TABLE u (id INTEGER PRIMARY KEY)",
                "INSERT INTO u SELECT id FROM t",
                "DROP TABLE t",
                "ALTER TABLE u RENAME TO t",
                "COMMIT");

        assertThat(rows(enforcing, "PRAGMA foreign_keys")).isEqualTo("0");
        assertThat(rows(db, "SELECT * FROM c")).isEqualTo("2 8 9");
    }

    @Test
    void optimizeRunsAsAQueryWithoutRows() throws SQLException {
        assertThat(db.createStatement().executeQuery("PRAGMA optimize").next()).isFalse();
    }

    @Test
    void endlessStatementAfterAWriteTimesOut() throws SQLException {
        Connection limited = connect("&statement-timeout=200ms");
        rows(limited, "BEGIN", "DELETE FROM t");

        failsWith(
                QUERY_CANCELED,
                () -> rows(
                        limited, "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n"));
        assertThat(rows(db, "UPDATE t SET v = v + 1 RETURNING v")).isEqualTo("11 21");
    }

    @Test
    void pandosTableIsHidden() throws SQLException {
        assertThat(rows(db, "SELECT name FROM \"main\".sqlite_master WHERE type = 'table'"))
                .isEqualTo("t");
        assertThat(rows(db, "WITH s AS (SELECT * FROM sqlite_schema) SELECT count(*) FROM s"))
                .isEqualTo("2");
        assertThat(rows(db, "SELECT 'main.sqlite_master', name FROM sqlite_master ORDER BY rowid LIMIT 1"))
                .isEqualTo("main.sqlite_master|t");
        assertThat(Sql.text(db.getMetaData().getTables(null, null, "%", new String[] {"TABLE"})))
                .contains("|t|")
                .doesNotContain("pando");
    }

    @Test
    void urlOfTheMetadataReachesTheSameMember() throws SQLException {
        try (Connection other = DriverManager.getConnection(db.getMetaData().getURL())) {
            assertThat(rows(other, "SELECT count(*) FROM t")).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "&lisen=:1, lisen is unknown",
        "&priority=2, already runs with other options",
        "&busy_timeout=soon, busy_timeout is invalid"
    })
    void mistakeInTheUrlIsNamed(String parameters, String message) {
        assertThatThrownBy(() -> connect(parameters))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining(message);
    }

    @Test
    void dataSourceSharesTheMemberAndStopsIt() throws SQLException {
        try (PandoDataSource source = new PandoDataSource(url);
                Connection connection = source.getConnection()) {
            assertThat(rows(connection, "SELECT count(*) FROM t")).isEqualTo("2");
        }

        assertThat(db.isValid(1)).isFalse();
    }
}
