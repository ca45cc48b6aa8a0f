package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.jdbc.internal.connection.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the settings by which an application controls a connection's locks. No lease or default timeout ever ends. */
@Tag("real-clock")
@Tag("extended")
final class ConnectionSettingsTest {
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

    @Test
    void poolsTestQueryTakesNoLock() throws Exception {
        db.setAutoCommit(false);
        elsewhere(() -> rows(db, "select 1")).get();

        assertThat(rows(other, "INSERT INTO t VALUES (1) RETURNING v")).isEqualTo("1");
    }

    @Test
    void beginImmediateLocksAtOnceAndOthersWaitForTheirOwnTimeout() throws Exception {
        elsewhere(() -> rows(db, "BEGIN IMMEDIATE")).get();

        try (Statement limited = other.createStatement()) {
            limited.setQueryTimeout(1);
            failsWith("40001", () -> limited.execute("DELETE FROM t"));
        }
        assertThat(rows(other, "PRAGMA busy_timeout = 10")).isEqualTo("10");
        failsWith("40001", () -> rows(other, "BEGIN EXCLUSIVE"));
        assertThatThrownBy(() -> rows(other, "COMMIT")).hasMessageContaining("no transaction is active");
    }

    @Test
    void connectionThatKeepsTheLockHoldsItBetweenItsTransactions() throws Exception {
        db.setClientInfo(Database.KEEP_LOCK, "true");
        elsewhere(() -> rows(db, "INSERT INTO t VALUES (1)")).get();
        rows(other, "PRAGMA busy_timeout = 10");

        failsWith("40001", () -> rows(other, "DELETE FROM t"));
        db.setClientInfo(Database.KEEP_LOCK, "false");

        assertThat(rows(other, "PRAGMA busy_timeout = 3600000", "DELETE FROM t RETURNING v"))
                .isEqualTo("1");
    }

    @Test
    void queryOnlyRejectsWrites() throws SQLException {
        assertThat(rows(db, "PRAGMA query_only = ON", "PRAGMA query_only")).isEqualTo("1");
        failsWith("25006", () -> rows(db, "INSERT INTO t VALUES (1)"));

        assertThat(rows(db, "PRAGMA query_only = 0", "INSERT INTO t VALUES (2)", "SELECT v FROM t"))
                .isEqualTo("2");
    }

    @Test
    void resultAfterAWriteHasItsColumnsSizes() throws SQLException {
        rows(db, "BEGIN", "INSERT INTO t VALUES (1)");

        ResultSetMetaData columns =
                db.createStatement().executeQuery("SELECT v FROM t").getMetaData();

        assertThat(new int[] {columns.getPrecision(1), columns.getScale(1)}).containsExactly(10, 2);
    }
}
