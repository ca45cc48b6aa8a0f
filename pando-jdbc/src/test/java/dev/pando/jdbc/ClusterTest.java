package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.Inputs;
import dev.pando.sqlite.internal.changes.SqlCode;
import dev.pando.sqlite.internal.changes.Write;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs transactions on three members. */
@Tag("slow")
@Tag("real-clock")
final class ClusterTest {
    private static final int ACCOUNTS = 5;
    private static final int TRANSFERS_PER_CALLER = 40;

    @TempDir
    Path dir;

    private ThreeMembers cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new ThreeMembers(dir, "2s");
        try (Connection db = cluster.connect(0)) {
            rows(
                    db,
                    "CREATE TABLE accounts (id INTEGER PRIMARY KEY, cents)",
                    "CREATE TABLE transfers (id INTEGER PRIMARY KEY)");
            for (int i = 0; i < ACCOUNTS; i++) {
                rows(db, "INSERT INTO accounts VALUES (" + i + ", 100)");
            }
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void callersOnAllMembersNeedNoRetryAndLoseNoUpdate() throws Exception {
        List<Future<List<String>>> callers = new ArrayList<>();
        for (int caller = 0; caller < 6; caller++) {
            int seed = caller;
            callers.add(elsewhere(() -> transfer(seed)));
        }
        Set<String> ids = new HashSet<>();
        for (Future<List<String>> caller : callers) {
            ids.addAll(caller.get());
        }

        assertThat(ids).hasSize(6 * TRANSFERS_PER_CALLER);
        for (int i = 0; i < 3; i++) {
            try (Connection db = cluster.connect(i)) {
                assertThat(rows(db, "SELECT sum(cents), (SELECT count(*) FROM transfers) FROM accounts"))
                        .isEqualTo("500|" + ids.size());
            }
        }
    }

    /** Reads each balance, and writes the new one as a constant. Returns the generated ids. */
    private List<String> transfer(int seed) throws SQLException {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> ids = new ArrayList<>();
        try (Connection db = cluster.connect(seed % 3)) {
            db.setAutoCommit(false);
            for (int i = 0; i < TRANSFERS_PER_CALLER; i++) {
                for (int cents : List.of(-7, 7)) {
                    String where = " WHERE id = " + random.nextInt(ACCOUNTS);
                    long balance = Long.parseLong(rows(db, "SELECT cents FROM accounts" + where));
                    rows(db, "UPDATE accounts SET cents = " + (balance + cents) + where);
                }
                ids.add(rows(db, "INSERT INTO transfers DEFAULT VALUES RETURNING id"));
                db.commit();
            }
        }
        return ids;
    }

    @Test
    void openTransactionSurvivesTheLeadersStop() throws SQLException {
        try (Connection db = cluster.connect(1)) {
            rows(db, "BEGIN", "UPDATE accounts SET cents = 1 WHERE id = 0");

            PandoDriver.stop(cluster.urls.get(0));
            rows(db, "UPDATE accounts SET cents = 2 WHERE id = 1", "COMMIT");
        }
        try (Connection db = cluster.connect(2)) {
            assertThat(rows(db, "SELECT cents FROM accounts WHERE id < 2")).isEqualTo("1 2");
        }
    }

    @Test
    void memberWithoutAMajorityNeitherReadsNorWrites() throws SQLException {
        try (Connection db = DriverManager.getConnection(cluster.urls.get(2) + "&busy_timeout=300")) {
            PandoDriver.stop(cluster.urls.get(1));
            PandoDriver.stop(cluster.urls.get(0));

            failsWith("08006", () -> rows(db, "SELECT * FROM accounts"));
            failsWith("08006", () -> rows(db, "DELETE FROM accounts"));
        }
    }

    @Test
    void anotherMemberTakesTheLockFromAStalledHolder() throws SQLException {
        try (Connection stalled = cluster.connect(1);
                Connection other = cluster.connect(2)) {
            rows(
                    stalled,
                    "BEGIN",
                    "SELECT cents FROM accounts WHERE id = 0",
                    "UPDATE accounts SET cents = 101 WHERE id = 0");

            rows(other, "UPDATE accounts SET cents = cents + 5 WHERE id = 0");

            failsWith("40001", () -> rows(stalled, "COMMIT"));
            assertThat(rows(stalled, "SELECT cents FROM accounts WHERE id = 0")).isEqualTo("105");
        }
    }

    @Test
    void leaderAcceptsACommitOnlyOnTheLatestStateAndOnlyIfItReproducesIt() {
        ServiceClient client = DriverService.SERVICE.of(cluster.memberAt(1));
        Changes changes = new Changes(false, new SqlCode("3.0.0", false));
        changes.add(new Write("DELETE FROM accounts", List.of(), 0, null, Inputs.forReplay(), 99, null));
        long head = 2 + ACCOUNTS;

        assertThat(client.submit(new DriverService.Commit("other", head - 1, 0, changes.toBytes())))
                .isFalse();
        assertThatThrownBy(() -> client.submit(new DriverService.Commit("other", head, 0, changes.toBytes())))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("changes 5 rows instead of 99");
    }
}
