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
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the settings by which an application controls a connection's locks. No lease or default timeout ever ends. */
@Tag("real-clock")
@Tag("extended")
final class ConnectionSettingsTest {
    // SQL states
    private static final String SERIALIZATION_FAILURE = "40001";
    private static final String READ_ONLY_TRANSACTION = "25006";

    private PandoDataSource source;
    private Connection db;
    private Connection other;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        source = new PandoDataSource("jdbc:pando:" + dir + "?lease=60m&busy_timeout=3600000");
        db = source.getConnection();
        other = source.getConnection();
        rows(db, "CREATE TABLE t (v DECIMAL(10,2))");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        other.close();
        source.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"select 1", "/* ping */ SELECT sqlite_version()", "VALUES (CURRENT_TIMESTAMP)"})
    void queryWithoutATableTakesNoLock(String query) throws Exception {
        db.setAutoCommit(false);
        elsewhere(() -> rows(db, query)).get();

        assertThat(rows(other, "INSERT INTO t VALUES (1) RETURNING v")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT count(*) FROM t", "SELECT 1 FROM sqlite_master", "PRAGMA user_version"})
    void poolsTestQueryWhoseResultIsIgnoredLeavesNoTransaction(String query) throws Exception {
        db.setAutoCommit(false);
        elsewhere(() -> {
                    try (Statement test = db.createStatement()) {
                        return test.execute(query);
                    }
                })
                .get();

        rows(other, "PRAGMA busy_timeout = 0", "INSERT INTO t VALUES (1)");

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void ignoredResultAfterARealReadKeepsTheLock() throws Exception {
        db.setAutoCommit(false);
        elsewhere(() -> {
                    rows(db, "SELECT * FROM t");
                    try (Statement ignored = db.createStatement()) {
                        return ignored.execute("PRAGMA foreign_keys");
                    }
                })
                .get();

        failsWith(SERIALIZATION_FAILURE, () -> rows(other, "PRAGMA busy_timeout = 0", "DELETE FROM t"));
    }

    @Test
    void transactionAfterATestQueryCanStillBeReadOnly() throws Exception {
        db.setAutoCommit(false);
        rows(db, "SELECT 1");
        db.setReadOnly(true);
        elsewhere(() -> rows(db, "SELECT * FROM t")).get();

        assertThat(rows(other, "INSERT INTO t VALUES (1) RETURNING v")).isEqualTo("1");
    }

    @Test
    void failedPrepareHoldsNeitherTheLockNorASnapshot() throws Exception {
        db.setAutoCommit(false);
        assertThatThrownBy(elsewhere(() -> db.prepareStatement("SELECT * FROM missing"))::get)
                .hasMessageContaining("no such table");

        rows(other, "INSERT INTO t VALUES (1)");

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void busyTimeoutOfZeroLimitsOnlyTheWaitForAnotherWriter() throws Exception {
        rows(db, "PRAGMA busy_timeout = 0");
        for (int i = 0; i < 10; i++) {
            rows(db, "INSERT INTO t VALUES (1)", "BEGIN", "SELECT * FROM t", "UPDATE t SET v = v + 1", "COMMIT");
        }
        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("10");

        elsewhere(() -> rows(other, "BEGIN IMMEDIATE")).get();
        failsWith(SERIALIZATION_FAILURE, () -> rows(db, "DELETE FROM t"));
    }

    @Test
    void networkTimeoutEndsAWaitForTheLockAndKeepsTheConnection() throws Exception {
        elsewhere(() -> rows(other, "BEGIN IMMEDIATE")).get();
        db.setNetworkTimeout(Runnable::run, 20);

        failsWith(SERIALIZATION_FAILURE, () -> rows(db, "DELETE FROM t"));

        assertThat(db.getNetworkTimeout()).isEqualTo(20);
        assertThat(db.isClosed()).isFalse();
    }

    @Test
    void transactionReadsBesideUncommittedWritesOfItsThread() throws SQLException {
        rows(db, "BEGIN", "INSERT INTO t VALUES (1)");

        assertThat(rows(other, "BEGIN", "SELECT count(*) FROM t")).isEqualTo("0");

        rows(other, "COMMIT");
        assertThat(rows(db, "COMMIT", "SELECT count(*) FROM t")).isEqualTo("1");
    }

    @Test
    void transactionWaitsForOneThatAnotherThreadContinues() throws Exception {
        Future<String> second = Sql.untilItWaitsAfter(
                () -> rows(db, "BEGIN", "INSERT INTO t VALUES (1)"),
                () -> rows(other, "INSERT INTO t VALUES (2)", "SELECT v FROM t"));

        rows(db, "COMMIT");

        assertThat(second.get()).isEqualTo("1 2");
    }

    @Test
    void beginImmediateLocksAtOnceAndOthersWaitForTheirOwnTimeout() throws Exception {
        elsewhere(() -> rows(db, "BEGIN IMMEDIATE")).get();

        try (Statement limited = other.createStatement()) {
            limited.setQueryTimeout(1);
            failsWith(SERIALIZATION_FAILURE, () -> limited.execute("DELETE FROM t"));
        }
        assertThat(rows(other, "PRAGMA busy_timeout = 10")).isEqualTo("10");
        failsWith(SERIALIZATION_FAILURE, () -> rows(other, "BEGIN EXCLUSIVE"));
        assertThatThrownBy(() -> rows(other, "COMMIT")).hasMessageContaining("no transaction is active");
    }

    @Test
    void queryOnlyRejectsWrites() throws SQLException {
        assertThat(rows(db, "PRAGMA query_only = ON", "PRAGMA query_only")).isEqualTo("1");
        failsWith(READ_ONLY_TRANSACTION, () -> rows(db, "INSERT INTO t VALUES (1)"));

        assertThat(rows(db, "PRAGMA query_only = 0", "INSERT INTO t VALUES (2)", "SELECT v FROM t"))
                .isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void explicitReadOnlyRejectsWritesAfterSetReadOnly(boolean isAutoCommit) throws SQLException {
        rows(db, "INSERT INTO t VALUES (1)");
        try (Connection report = DriverManager.getConnection(source.getUrl() + "&jdbc.explicit_readonly=true")) {
            PreparedStatement prepared = report.prepareStatement("DELETE FROM t RETURNING v");
            report.setReadOnly(true);
            report.setAutoCommit(isAutoCommit);

            failsWith(READ_ONLY_TRANSACTION, prepared::executeQuery);
            failsWith(READ_ONLY_TRANSACTION, () -> rows(report, "PRAGMA query_only = OFF", "DROP TABLE t"));
            failsWith(READ_ONLY_TRANSACTION, () -> rows(report, "PRAGMA user_version = 1"));

            report.setAutoCommit(true);
            report.setReadOnly(false);
            assertThat(rows(report, "INSERT INTO t VALUES (2)", "SELECT v FROM t"))
                    .isEqualTo("1 2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"secure_delete = ON", "foreign_key = ON", "foreign_keys = enabled", "busy_timeout = '5s'"})
    void pragmaThatCannotTakeEffectIsRejectedByName(String assignment) {
        assertThatThrownBy(() -> rows(db, "PRAGMA " + assignment))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining(assignment.substring(0, assignment.indexOf(' ')));
    }

    @Test
    void resultAfterAWriteReportsPrecisionAndScale() throws SQLException {
        rows(db, "BEGIN", "INSERT INTO t VALUES (1)");

        ResultSetMetaData columns =
                db.createStatement().executeQuery("SELECT v FROM t").getMetaData();

        assertThat(new int[] {columns.getPrecision(1), columns.getScale(1)}).containsExactly(10, 2);
    }
}
