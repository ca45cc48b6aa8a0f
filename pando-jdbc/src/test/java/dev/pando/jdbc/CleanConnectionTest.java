package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.jdbc.internal.connection.MemberDatabase;
import java.io.File;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Interrupts, stops and misuses the connections of a cluster of one, which must then be clean or closed. */
@Tag("real-clock")
@Tag("extended")
final class CleanConnectionTest {
    // SQL states
    private static final String UNIQUE_VIOLATION = "23505";
    private static final String FOREIGN_KEY_VIOLATION = "23503";
    private static final String CHECK_VIOLATION = "23514";
    private static final String SERIALIZATION_FAILURE = "40001";
    private static final String QUERY_CANCELED = "57014";
    private static final String CANNOT_CONNECT = "08001";
    private static final String CONNECTION_CLOSED = "08003";
    private static final String CONNECTION_FAILURE = "08006";
    private static final String PARTLY_DONE = "HY000";

    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT v FROM t UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    private PandoDataSource source;
    private Connection db;
    private Connection other;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        source = new PandoDataSource("jdbc:pando:" + dir + "?lease=200ms&foreign_keys=true&busy_timeout=3600000");
        db = source.getConnection();
        other = source.getConnection();
        rows(db, "CREATE TABLE t (v PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        other.close();
        source.close();
    }

    @Test
    void interruptedThreadReadsWritesAndCommits() throws SQLException {
        Thread.currentThread().interrupt();

        rows(db, "INSERT INTO t VALUES (2)", "BEGIN", "SELECT * FROM t", "INSERT INTO t VALUES (3)", "COMMIT");

        assertThat(rows(db, "SELECT v FROM t")).isEqualTo("1 2 3");
        assertThat(Thread.interrupted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "SAVEPOINT s"})
    void failedScriptOrBatchEndsTheTransactionThatItBegan(String begin) throws SQLException {
        List<String> script = List.of(begin, "INSERT INTO t VALUES (9)", "INSERT INTO t VALUES (1)", "COMMIT");
        Statement statement = db.createStatement();

        failsWith(UNIQUE_VIOLATION, () -> statement.executeUpdate(String.join(";", script)));
        rows(db, "INSERT INTO t VALUES (2)");
        for (String sql : script) {
            statement.addBatch(sql);
        }
        assertThatThrownBy(statement::executeBatch).isInstanceOf(BatchUpdateException.class);
        rows(db, "INSERT INTO t VALUES (3)");

        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("1 2 3");
    }

    @Test
    void applicationMayRollBackAfterAFailedScriptUntilItWritesAgain() throws SQLException {
        String script = "BEGIN; INSERT INTO t VALUES (1); COMMIT";
        Statement statement = db.createStatement();

        failsWith(UNIQUE_VIOLATION, () -> statement.executeUpdate(script));
        rows(db, "ROLLBACK");
        failsWith(UNIQUE_VIOLATION, () -> statement.executeUpdate(script));
        rows(db, "INSERT INTO t VALUES (2)");

        assertThatThrownBy(() -> rows(db, "ROLLBACK")).hasMessageContaining("no transaction is active");
    }

    @Test
    void failedScriptKeepsATransactionThatBeganBeforeIt() throws SQLException {
        rows(db, "BEGIN");

        failsWith(
                UNIQUE_VIOLATION,
                () -> db.createStatement().executeUpdate("INSERT INTO t VALUES (2); INSERT INTO t VALUES (1)"));
        rows(db, "COMMIT");

        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("1 2");
    }

    @Test
    void recipeForgetsTheIdOfARejectedPayment() throws SQLException {
        rows(db, "CREATE TABLE payments (id PRIMARY KEY)", "CREATE TABLE account (cents CHECK (cents >= 0))");
        rows(db, "INSERT INTO account VALUES (100)");

        failsWith(CHECK_VIOLATION, () -> Payments.pay(db, "large", 500));
        Payments.pay(db, "small", 1);

        assertThat(rows(other, "SELECT id FROM payments")).isEqualTo("small");
    }

    @Test
    void savepointDoesNotTurnAutoCommitOffBehindAPool() throws SQLException {
        assertThatThrownBy(db::setSavepoint).hasMessageContaining("setAutoCommit(false)");
        rows(db, "INSERT INTO t VALUES (2)");

        assertThat(db.getAutoCommit()).isTrue();
        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("1 2");
    }

    @Test
    void failedSwitchToAutoCommitLeavesTheModeUnchanged() throws SQLException {
        rows(db, "CREATE TABLE child (v REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
        db.setAutoCommit(false);
        rows(db, "INSERT INTO child VALUES (9)");

        failsWith(FOREIGN_KEY_VIOLATION, () -> db.setAutoCommit(true));

        assertThat(db.getAutoCommit()).isFalse();
        db.rollback();
        assertThat(rows(db, "SELECT count(*) FROM child")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortOrCancelStopsABatchAndReportsWhatIsCommitted(boolean aborts) throws Exception {
        int size = 200_000;
        PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (NULL)");
        for (int i = 0; i < size; i++) {
            insert.addBatch();
        }
        Future<int[]> batch = elsewhere(insert::executeBatch);
        while (rows(other, "SELECT count(*) FROM t").equals("1")) {
            Thread.onSpinWait();
        }

        if (aborts) {
            db.abort(Runnable::run);
        } else {
            insert.cancel();
        }

        failsWith(PARTLY_DONE, batch);
        int stored = Integer.parseInt(rows(other, "SELECT count(*) FROM t")) - 1;
        assertThatThrownBy(batch::get)
                .cause()
                .isInstanceOfSatisfying(
                        BatchUpdateException.class,
                        e -> assertThat(e.getUpdateCounts()).hasSize(stored));
        assertThat(db.isClosed()).isEqualTo(aborts);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stoppedBatchOfAPlainStatementOrScriptCountsExactlyItsCommits(boolean isScript) throws Exception {
        List<String> entries = List.of("INSERT INTO t VALUES (2)", ENDLESS, "INSERT INTO t VALUES (3)");
        Statement statement = db.createStatement();
        for (String entry : entries) {
            statement.addBatch(entry);
        }
        Future<?> batch = isScript
                ? elsewhere(() -> statement.executeUpdate(String.join(";", entries)))
                : elsewhere(statement::executeBatch);
        Sql.awaitRunningQuery();

        statement.cancel();

        failsWith(PARTLY_DONE, batch);
        assertThatThrownBy(batch::get)
                .cause()
                .isInstanceOfSatisfying(
                        BatchUpdateException.class,
                        e -> assertThat(e.getUpdateCounts()).containsExactly(isScript ? Statement.SUCCESS_NO_INFO : 1));
        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("1 2");
    }

    @Test
    void cancelOfAnEarlierStatementDoesNotHitTheRunningOne() throws Exception {
        Statement earlier = db.createStatement();
        earlier.execute("SELECT 1");
        other.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
        rows(other, "BEGIN", "UPDATE t SET v = 2");
        Future<String> waiting = Sql.untilItWaits(() -> rows(db, "UPDATE t SET v = v * 10 RETURNING v"));

        earlier.cancel();
        rows(other, "COMMIT");

        assertThat(waiting.get()).isEqualTo("20");
    }

    /** A watchdog often calls {@code isClosed()} before it cancels or aborts. */
    @Test
    void isClosedDoesNotWaitForARunningCall() throws Exception {
        Statement statement = db.createStatement();
        Future<Boolean> running = elsewhere(() -> statement.execute(ENDLESS));
        Sql.awaitRunningQuery();

        FutureTask<Boolean> isEitherClosed = new FutureTask<>(() -> statement.isClosed() || db.isClosed());
        Thread watchdog = Thread.ofPlatform().start(isEitherClosed);
        while (watchdog.isAlive() && watchdog.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        boolean hasReturned = isEitherClosed.isDone();
        statement.cancel();

        failsWith(QUERY_CANCELED, running);
        assertThat(hasReturned).isTrue();
        assertThat(isEitherClosed.get()).isFalse();
    }

    @Test
    void commitFailsAfterAStatementHasRolledBackEarlierWrites() throws SQLException {
        db.setAutoCommit(false);
        rows(db, "INSERT INTO t VALUES (2)");
        failsWith(UNIQUE_VIOLATION, () -> rows(db, "INSERT OR ROLLBACK INTO t VALUES (1)"));

        failsWith(UNIQUE_VIOLATION, () -> rows(db, "INSERT INTO t VALUES (3)"));
        failsWith(UNIQUE_VIOLATION, db::commit);

        assertThat(rows(db, "SELECT v FROM t")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cancelStopsAResultWhoseMetadataIsRead(boolean cancelsFirst) throws SQLException {
        Statement statement = db.createStatement();
        ResultSet result = statement.executeQuery(
                "WITH RECURSIVE n(i) AS (SELECT v FROM t UNION ALL SELECT i + 1 FROM n LIMIT 10000) SELECT i FROM n");
        if (!cancelsFirst) {
            assertThat(result.getMetaData().getColumnCount()).isEqualTo(1);
        }

        statement.cancel();

        failsWith(QUERY_CANCELED, () -> Sql.text(result));
    }

    @Test
    void connectionOfAStoppedMemberRollsBackAndReportsThatAfterAFailedRestart() throws Exception {
        db.setAutoCommit(false);
        rows(db, "DELETE FROM t");
        source.close();
        failsWith(
                CANNOT_CONNECT,
                () -> DriverManager.getConnection(source.getUrl() + "&listen=127.0.0.1:0&join=x&found"));

        db.rollback();

        failsWith(CONNECTION_FAILURE, () -> rows(db, "SELECT * FROM t"));
    }

    @Test
    void repeatedCommitFailsLikeTheFirstUntilARollback() throws Exception {
        db.setAutoCommit(false);
        rows(db, "UPDATE t SET v = v + 1 RETURNING v");
        elsewhere(() -> rows(other, "UPDATE t SET v = 7")).get();

        failsWith(SERIALIZATION_FAILURE, db::commit);
        failsWith(SERIALIZATION_FAILURE, db::commit);

        db.rollback();
        db.commit();
        assertThat(rows(db, "SELECT v FROM t")).isEqualTo("7");
    }

    @Test
    void commitAfterAFailedSwitchToAutoCommitFailsToo() throws Exception {
        db.setAutoCommit(false);
        rows(db, "UPDATE t SET v = v + 1 RETURNING v");
        elsewhere(() -> rows(other, "UPDATE t SET v = 7")).get();

        failsWith(SERIALIZATION_FAILURE, () -> db.setAutoCommit(true));
        failsWith(SERIALIZATION_FAILURE, db::commit);

        db.setAutoCommit(true);
        assertThat(rows(db, "SELECT v FROM t")).isEqualTo("7");
    }

    @Test
    void abortRollsBackAndALaterRollbackDoesNothing() throws SQLException {
        db.setAutoCommit(false);
        rows(db, "DELETE FROM t");

        db.abort(Runnable::run);

        db.rollback();
        failsWith(CONNECTION_CLOSED, db::commit);
        assertThat(rows(other, "UPDATE t SET v = 2 RETURNING v")).isEqualTo("2");
    }

    @Test
    void queryTimeoutStopsAQueryAndKeepsItsTransaction() throws SQLException {
        db.setAutoCommit(false);
        Statement limited = db.createStatement();
        limited.setQueryTimeout(1);

        failsWith(QUERY_CANCELED, () -> limited.execute(ENDLESS));

        assertThat(rows(db, "UPDATE t SET v = 2 RETURNING v")).isEqualTo("2");
    }

    @Test
    void runningQueryKeepsTheLockAndEndsWithItsMember() throws Exception {
        elsewhere(() -> rows(db, "BEGIN IMMEDIATE")).get();
        Future<String> endless = elsewhere(() -> rows(db, ENDLESS));
        Sql.awaitRunningQuery();

        // The wait lasts for ten leases.
        failsWith(SERIALIZATION_FAILURE, () -> rows(other, "PRAGMA busy_timeout = 2000", "UPDATE t SET v = 2"));
        assertThat(endless).isNotDone();

        source.close();
        assertThatThrownBy(endless::get).hasCauseInstanceOf(SQLException.class);
    }

    private static int openFiles() {
        return new File("/proc/self/fd").list().length;
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void resultsThatAreNeverClosedKeepABoundedNumberOfFilesOpen() throws SQLException {
        int before = openFiles();
        for (int i = 0; i < 100; i++) {
            Sql.text(db.createStatement().executeQuery("SELECT v FROM t"));
            rows(other, "UPDATE t SET v = v + 1");
        }
        assertThat(openFiles() - before).as("after finished results").isLessThan(20);

        for (int i = 0; i < 200; i++) {
            assertThat(db.createStatement().executeQuery("SELECT v FROM t").next())
                    .isTrue();
            rows(other, "UPDATE t SET v = v + 1");
        }
        assertThat(openFiles() - before).as("after unfinished results").isLessThan(150);
    }

    @Test
    void manyOpenResultsOfOneStateStayReadable() throws SQLException {
        ResultSet first = db.createStatement().executeQuery("SELECT v FROM t");
        for (int i = 0; i < 100; i++) {
            db.createStatement().executeQuery("SELECT v FROM t");
        }

        assertThat(Sql.text(first)).isEqualTo("1");
    }

    @Test
    void finishedResultStillDescribesItself() throws SQLException {
        rows(db, "CREATE TABLE prices (amount DECIMAL(10,2) NOT NULL)", "INSERT INTO prices VALUES (1), (2)");
        ResultSet result = db.createStatement().executeQuery("SELECT amount FROM prices");

        assertThat(Sql.text(result)).isEqualTo("1 2");

        assertThat(result.next()).isFalse();
        assertThat(result.isAfterLast()).isTrue();
        assertThat(result.getRow()).isEqualTo(2);
        assertThat(result.getMetaData().getColumnTypeName(1)).isEqualTo("DECIMAL");
        assertThat(result.getMetaData().getTableName(1)).isEqualTo("prices");
    }
}
