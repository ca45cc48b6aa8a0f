package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.CANCELLED;
import static dev.pando.jdbc.Sql.CONNECTION_CLOSED;
import static dev.pando.jdbc.Sql.CONNECTION_FAILURE;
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

/** Checks how calls end on a member that has lost its majority while another member held the write lock. */
@Tag("slow")
@Tag("real-clock")
final class OutageTest {
    private static final String READ = "SELECT * FROM t";
    private static final String WRITE = "DELETE FROM t";

    /** A busy timeout that never passes during a test. */
    private static final int HOUR_MS = 3_600_000;

    private static ThreeMembers cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws SQLException {
        cluster = new ThreeMembers(dir, /* lease= */ "2s");
        try (Connection db = cluster.connect(2);
                Connection holder = cluster.connect(1)) {
            rows(db, "CREATE TABLE t (v)");
            rows(holder, "BEGIN IMMEDIATE");
            PandoDriver.stop(cluster.urls.get(0));
            cluster.memberAt(1).close(); // unlike the driver's stop, this leaves the lock in the log
            // Wait until the member notices the loss. Before that, it would send a write, with an unknown outcome.
            while (db.isValid(/* timeout= */ 1)) {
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
                        failsWith(CONNECTION_FAILURE, () -> rows(db, sql));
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
        try (Connection db = connect(HOUR_MS);
                Statement statement = db.createStatement()) {
            Future<Boolean> call = untilItWaits(() -> statement.execute(sql));

            statement.cancel();

            failsWith(CANCELLED, call);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {READ, WRITE})
    void abortEndsTheWait(String sql) throws SQLException {
        Connection db = connect(HOUR_MS);
        Future<String> call = untilItWaits(() -> rows(db, sql));

        db.abort(Runnable::run);

        assertThat(db.isClosed()).isTrue();
        failsWith(CONNECTION_CLOSED, call);
    }

    @ParameterizedTest
    @ValueSource(strings = {READ, WRITE})
    void interruptEndsTheWait(String sql) throws SQLException {
        try (Connection db = connect(HOUR_MS)) {
            Thread.currentThread().interrupt();

            failsWith(CANCELLED, () -> rows(db, sql));

            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void queryTimeoutEndsARead() throws SQLException {
        try (Connection db = connect(HOUR_MS);
                Statement statement = db.createStatement()) {
            statement.setQueryTimeout(1);

            failsWith(CANCELLED, () -> statement.execute(READ));
        }
    }

    @Test
    void networkTimeoutEndsAReadAndClosesItsConnection() throws SQLException {
        Connection db = connect(HOUR_MS);
        db.setNetworkTimeout(Runnable::run, 50);

        failsWith(CONNECTION_FAILURE, () -> rows(db, READ));

        assertThat(db.isClosed()).isTrue();
    }
}
