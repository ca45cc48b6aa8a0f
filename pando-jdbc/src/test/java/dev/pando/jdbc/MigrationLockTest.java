package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.ServiceClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks {@link MemberDatabase#KEEP_LOCK}, with which a migration tool such as Flyway keeps the write lock across its
 * transactions. The connection {@code local} is on the tool's member, and {@code remote} is on another one.
 */
@Tag("slow")
@Tag("real-clock")
final class MigrationLockTest {
    private static final String READ = "SELECT v FROM t";

    private ThreeMembers cluster;
    private Connection tool;
    private Connection local;
    private Connection remote;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        cluster = new ThreeMembers(dir, /* lease= */ "10m");
        tool = cluster.connect(1);
        local = cluster.connect(1, /* busyTimeoutMs= */ 0);
        remote = cluster.connect(2, /* busyTimeoutMs= */ 0);
        rows(tool, "CREATE TABLE t AS SELECT 1 AS v");
        tool.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
    }

    @AfterEach
    void stop() throws SQLException {
        tool.close();
        local.close();
        remote.close();
        cluster.close();
    }

    @Test
    void otherMembersStayLockedOutWhileASecondConnectionWrites() throws SQLException {
        rows(tool, "BEGIN", READ);

        rows(local, "UPDATE t SET v = v * 100");

        failsWith(SERIALIZATION_FAILURE, () -> rows(remote, "DELETE FROM t"));
        assertThat(rows(tool, "UPDATE t SET v = v + 1", "COMMIT", READ)).isEqualTo("101");
        failsWith(SERIALIZATION_FAILURE, () -> rows(remote, "DELETE FROM t"));

        tool.setClientInfo(MemberDatabase.KEEP_LOCK, "false");
        assertThat(rows(remote, "PRAGMA busy_timeout = 60000", "DELETE FROM t RETURNING v"))
                .isEqualTo("101");
    }

    @Test
    void otherThreadsWriteOnlyBetweenTheToolsTransactions() throws Exception {
        rows(tool, "BEGIN", READ);
        rows(local, "UPDATE t SET v = 2");
        failsWith(SERIALIZATION_FAILURE, elsewhere(() -> rows(local, "UPDATE t SET v = 3")));

        rows(tool, "COMMIT");

        assertThat(elsewhere(() -> rows(local, "UPDATE t SET v = 4", READ)).get())
                .isEqualTo("4");
    }

    @Test
    void secondToolOnTheSameMemberWaitsForTheFirst() throws Exception {
        rows(tool, READ);
        local.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
        Future<String> second = Sql.untilItWaits(() -> rows(local, READ));

        rows(tool, "UPDATE t SET v = 2");
        tool.close();

        assertThat(second.get()).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE t SET v = 2", READ})
    void openTransactionFailsItsCommitOnceTheLockIsLost(String statement) throws SQLException {
        rows(tool, "BEGIN", statement);
        ServiceClient service = SqlService.SERVICE.of(cluster.memberAt(1));
        service.submit(new DriverService.Unlock(service.read(new DriverService.Holder())));
        rows(remote, "PRAGMA busy_timeout = 60000", "UPDATE t SET v = 7");
        service.await(new SqlService.Read(READ), "7"::equals);

        failsWith(SERIALIZATION_FAILURE, () -> rows(tool, "COMMIT"));
    }

    @Test
    void memberThatHasLostTheLockToAWriterCommitsNothingMore() throws SQLException {
        rows(tool, READ);
        ServiceClient service = SqlService.SERVICE.of(cluster.memberAt(2));
        service.submit(new DriverService.Unlock(service.read(new DriverService.Holder())));
        rows(remote, "PRAGMA busy_timeout = 60000", "UPDATE t SET v = v * 100");

        failsWith(SERIALIZATION_FAILURE, () -> rows(local, "PRAGMA busy_timeout = 60000", "UPDATE t SET v = v * 100"));
        failsWith(SERIALIZATION_FAILURE, () -> rows(tool, "UPDATE t SET v = v * 100"));

        tool.close();
        assertThat(rows(local, "UPDATE t SET v = v + 1", READ)).isEqualTo("101");
    }
}
