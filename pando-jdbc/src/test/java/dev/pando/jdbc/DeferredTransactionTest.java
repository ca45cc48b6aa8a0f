package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Checks {@code transaction_mode=DEFERRED}, beside a connection that has the default mode and never waits. */
@Tag("real-clock")
final class DeferredTransactionTest {
    private String url;
    private Member member;
    private Connection deferred;
    private Connection other;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        url = "jdbc:pando:" + dir + "?lease=10m";
        member = PandoDriver.start(url, Raft.options());
        deferred = DriverManager.getConnection(url + "&transaction_mode=deferred");
        other = DriverManager.getConnection(url + "&busy_timeout=0");
        rows(deferred, "CREATE TABLE t (id PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 10), (2, 20)");
    }

    @AfterEach
    void stop() throws SQLException {
        deferred.close();
        other.close();
        PandoDriver.stop(url);
    }

    private Future<String> onOther(String... statements) {
        return elsewhere(() -> rows(other, statements));
    }

    @Test
    void readerKeepsItsSnapshotAndBlocksNoWriter() throws Exception {
        deferred.setAutoCommit(false);
        assertThat(rows(deferred, "SELECT sum(v) FROM t")).isEqualTo("30");

        onOther("UPDATE t SET v = 0").get();

        assertThat(rows(deferred, "SELECT sum(v) FROM t")).isEqualTo("30");
        deferred.commit();
        assertThat(rows(deferred, "SELECT sum(v) FROM t")).isEqualTo("0");
    }

    @Test
    void writeSucceedsIfOnlyOtherRowsHaveChanged() throws Exception {
        rows(deferred, "BEGIN", "SELECT v FROM t WHERE id = 1");
        onOther("UPDATE t SET v = 21 WHERE id = 2").get();

        rows(deferred, "UPDATE t SET v = 11 WHERE id = 1", "COMMIT");

        assertThat(rows(other, "SELECT v FROM t")).isEqualTo("11 21");
    }

    @Test
    void writeFailsIfAReadHasChanged() throws Exception {
        rows(deferred, "BEGIN", "SELECT v FROM t WHERE id = 1");
        onOther("UPDATE t SET v = v + 5 WHERE id = 1").get();

        failsWith(SERIALIZATION_FAILURE, () -> rows(deferred, "UPDATE t SET v = 11 WHERE id = 1"));

        assertThat(rows(deferred, "ROLLBACK", "SELECT v FROM t")).isEqualTo("15 20");
    }

    @Test
    void laterStatementsOfAFailedTransactionKeepTheResultCode() throws Exception {
        rows(deferred, "BEGIN", "SELECT v FROM t");
        onOther("DELETE FROM t").get();
        failsWith(SERIALIZATION_FAILURE, () -> rows(deferred, "DELETE FROM t"));

        assertThatThrownBy(() -> rows(deferred, "SELECT v FROM t"))
                .isInstanceOfSatisfying(
                        SQLiteException.class,
                        error -> assertThat(error.getResultCode()).isEqualTo(SQLiteErrorCode.SQLITE_BUSY_SNAPSHOT));
    }

    @Test
    void firstWriteAndBeginImmediateTakeTheLock() throws SQLException {
        rows(deferred, "BEGIN", "SELECT * FROM t", "DELETE FROM t");
        failsWith(SERIALIZATION_FAILURE, onOther("DELETE FROM t"));

        rows(deferred, "ROLLBACK", "BEGIN IMMEDIATE");
        failsWith(SERIALIZATION_FAILURE, onOther("DELETE FROM t"));
    }

    @Test
    void readerRunsBesideAnOpenWriteAndAddsNoLogEntry() throws Exception {
        onOther("PRAGMA busy_timeout = 60000", "BEGIN", "DELETE FROM t").get();
        long before = member.status().commitIndex();

        assertThat(rows(deferred, "BEGIN", "SELECT count(*) FROM t")).isEqualTo("2");
        rows(deferred, "COMMIT");

        assertThat(member.status().commitIndex()).isEqualTo(before);
    }
}
