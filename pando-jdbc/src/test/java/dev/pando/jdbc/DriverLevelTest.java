package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Raft;
import dev.pando.sqlite.internal.connection.Extensions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the driver's store uses the cluster's committed protocol level, also after that level is raised. */
@Tag("extended")
@Tag("real-clock")
final class DriverLevelTest {
    @TempDir
    Path dir;

    /** Starts the member, runs one statement, and returns the store's level before the member stops. */
    private int levelAfter(String sql, int maxLevel) throws SQLException {
        String url = "jdbc:pando:" + dir.resolve("data");
        Preparations observer = new Preparations(Extensions.NONE);
        PandoDriver.start(url, observer.optionsFor(url, Raft.options().maxProtocolLevel(maxLevel)));
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, sql);
            return observer.store().protocolLevel();
        } finally {
            PandoDriver.stop(url);
        }
    }

    @Test
    void largeTransactionIsRejectedWhileRelease07MayShareTheCluster() throws SQLException {
        String large = "CREATE TABLE t AS SELECT '" + "x".repeat(800_000) + "' AS v";

        assertThatThrownBy(() -> levelAfter(large, /* maxLevel= */ 6))
                .hasMessageContaining("That limit ends at protocol level 7");

        assertThat(levelAfter(large, /* maxLevel= */ 7)).isEqualTo(7);
    }

    @Test
    void theStoreFollowsTheCommittedLevelThroughRestarts() throws SQLException {
        assertThat(levelAfter("CREATE TABLE t (v)", /* maxLevel= */ 6)).isEqualTo(6);
        assertThat(levelAfter("INSERT INTO t VALUES (1)", /* maxLevel= */ 7)).isEqualTo(7);
        assertThat(levelAfter("SELECT * FROM t", /* maxLevel= */ 7)).isEqualTo(7);
    }
}
