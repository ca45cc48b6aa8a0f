package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.CONNECTION_FAILURE;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.AccessRole;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.access.AccessControlled;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a client each role in turn. */
@Tag("extended")
@Tag("real-clock")
final class ClientAccessTest {
    private static final String DENIED = "42501";

    @TempDir
    Path dir;

    private final AtomicReference<AccessRole> role = new AtomicReference<>(AccessRole.WRITE);
    private String ownUrl;
    private String url;
    private Member member;

    @BeforeEach
    void start() throws SQLException {
        ownUrl = "jdbc:pando:" + dir.resolve("data") + "?listen=127.0.0.1:0&found=true&lease=1h";
        RaftOptions options = Raft.options()
                .authorizer((principal, needed, group, machine) ->
                        machine.equals("jdbc") && role.get().includes(needed));
        member = PandoDriver.start(ownUrl, options);
        url = "jdbc:pando://" + member.self().address();
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)");
        }
    }

    @AfterEach
    void stop() {
        PandoDriver.stop(ownUrl);
    }

    private void writeOnMember() throws Exception {
        try (Connection own = DriverManager.getConnection(ownUrl + "&busy_timeout=" + RealClock.TIMEOUT_MS)) {
            rows(own, "INSERT INTO t VALUES (2)");
        }
    }

    @Test
    void readerReadsAndCannotWriteInAnyWay() throws SQLException {
        role.set(AccessRole.READ);
        try (Connection db = DriverManager.getConnection(url)) {
            for (String write : List.of(
                    "INSERT INTO t VALUES (2)",
                    "WITH x AS (SELECT 1) DELETE FROM t RETURNING v",
                    "DROP TABLE t",
                    "CREATE TEMP TABLE own (v)",
                    "PRAGMA user_version = 7",
                    "ANALYZE")) {
                failsWith(DENIED, () -> rows(db, "PRAGMA query_only = 0", write));
            }
            rows(db, "CREATE TABLE IF NOT EXISTS t (v)", "PRAGMA optimize(0x10002)");

            assertThat(rows(db, "SELECT name FROM sqlite_master UNION ALL SELECT v FROM t"))
                    .isEqualTo("t 1");
        }
        assertThat(((AccessControlled) member).accessControl().audit().denialCount())
                .isEqualTo(6);
    }

    @Test
    void readerCannotHoldTheWriteLock() throws Exception {
        role.set(AccessRole.READ);
        try (Connection db = DriverManager.getConnection(url)) {
            db.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
            rows(db, "BEGIN IMMEDIATE", "SELECT v FROM t");

            writeOnMember();

            assertThat(rows(db, "SELECT v FROM t")).isEqualTo("1");
        }
    }

    @Test
    void callerWithoutTheRoleToReadCannotConnect() {
        role.set(AccessRole.MONITOR);

        failsWith("28000", () -> DriverManager.getConnection(url));
    }

    @Test
    void writerThatLosesItsRoleLosesItsTransactionAndItsLock() throws Exception {
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, "BEGIN", "INSERT INTO t VALUES (9)");

            role.set(AccessRole.READ);
            writeOnMember();

            failsWith(CONNECTION_FAILURE, () -> rows(db, "COMMIT"));
        }
        try (Connection db = DriverManager.getConnection(url)) {
            assertThat(rows(db, "SELECT v FROM t")).isEqualTo("1 2");
        }
    }
}
