package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.untilItWaits;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls a member that has lost its majority while another member had the lock. No default timeout ever passes. */
@Tag("slow")
@Tag("real-clock")
final class OutageTest {
    private static final String READ = "SELECT * FROM t";
    private static final String WRITE = "DELETE FROM t";

    private static ThreeMembers cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws SQLException {
        cluster = new ThreeMembers(dir, "2s");
        try (Connection db = cluster.connect(2);
                Connection holder = cluster.connect(1)) {
            rows(db, "CREATE TABLE t (v)");
            rows(holder, "BEGIN IMMEDIATE");
            PandoDriver.stop(cluster.urls.get(0));
            cluster.memberAt(1).close(); // unlike the driver's stop, this leaves the lock in the log
            while (db.isValid(1)) { // until the member notices the loss, it sends a write, whose outcome is unknown
                Thread.onSpinWait();
            }
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Connection connect(int busyTimeoutMs) throws SQLException {
        return cluster.connect(2, busyTimeoutMs);
    }

    @Test
    void readsAndWritesReportTheOutageAndKeepTheirConnections() throws Exception {
        List<Future<Boolean>> areClosed = List.of(READ, WRITE, "BEGIN IMMEDIATE").stream()
                .map(sql -> elsewhere(() -> {
                    try (Connection db = connect(sql.equals(READ) ? 0 : 5_000)) {
                        failsWith("08006", () -> rows(db, sql));
                        return db.isClosed();
                    }
                }))
                .toList();

        for (Future<Boolean> isClosed : areClosed) {
            assertThat(isClosed.get()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {READ, WRITE, "SELECT * FROM missing"})
    void cancelEndsTheWait(String sql) throws SQLException {
        try (Connection db = connect(3_600_000);
                Statement statement = db.createStatement()) {
            Future<Boolean> call = untilItWaits(() -> statement.execute(sql));

            statement.cancel();

            failsWith("57014", call);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {READ, WRITE})
    void abortEndsTheWait(String sql) throws SQLException {
        Connection db = connect(3_600_000);
        Future<String> call = untilItWaits(() -> rows(db, sql));

        db.abort(Runnable::run);

        assertThat(db.isClosed()).isTrue();
        failsWith("08003", call);
    }

    @ParameterizedTest
    @ValueSource(strings = {READ, WRITE})
    void interruptEndsTheWait(String sql) throws SQLException {
        try (Connection db = connect(3_600_000)) {
            Thread.currentThread().interrupt();

            failsWith("57014", () -> rows(db, sql));

            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void queryTimeoutEndsARead() throws SQLException {
        try (Connection db = connect(3_600_000);
                Statement statement = db.createStatement()) {
            statement.setQueryTimeout(1);

            failsWith("57014", () -> statement.execute(READ));
        }
    }

    @Test
    void networkTimeoutEndsAReadAndClosesItsConnection() throws SQLException {
        Connection db = connect(3_600_000);
        db.setNetworkTimeout(Runnable::run, 50);

        failsWith("08006", () -> rows(db, READ));

        assertThat(db.isClosed()).isTrue();
    }
}
