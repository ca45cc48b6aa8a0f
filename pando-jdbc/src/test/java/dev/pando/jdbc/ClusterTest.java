package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.service.ServiceClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /** The commands never pause, and the transactions do not pause until they have finished. */
    @Test
    void commandsAndTransactionsTakeTurns() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        CountDownLatch enoughCommands = new CountDownLatch(200);
        List<Future<Integer>> commanders = new ArrayList<>();
        for (int caller = 0; caller < 6; caller++) {
            ServiceClient client = SqlService.SERVICE.of(cluster.memberAt(caller % 3));
            commanders.add(elsewhere(() -> {
                int count = 0;
                for (; !isOver.get(); count++) {
                    client.submit(new SqlService.Run("UPDATE accounts SET cents = cents + 1 WHERE id = 0"));
                    enoughCommands.countDown();
                }
                return count;
            }));
        }
        Future<List<String>> other = elsewhere(() -> transfer(1));
        for (int rounds = 0; rounds == 0 || enoughCommands.getCount() > 0; rounds++) {
            transfer(0);
        }
        other.get();
        isOver.set(true);

        int added = 0;
        for (Future<Integer> commander : commanders) {
            added += commander.get();
        }
        try (Connection db = cluster.connect(2)) {
            assertThat(rows(db, "SELECT sum(cents) FROM accounts")).isEqualTo(Integer.toString(500 + added));
        }
    }

    @Test
    void replacedDatabaseRebuildsADraftAndEndsASnapshot() throws SQLException {
        try (Connection writer = cluster.connect(1);
                Connection reader = cluster.connect(1)) {
            reader.setReadOnly(true);
            rows(reader, "BEGIN", "SELECT cents FROM accounts");
            rows(writer, "BEGIN", "SELECT cents FROM accounts", "UPDATE accounts SET cents = 1 WHERE id = 0");

            cluster.memberAt(0).replaceState(cluster.memberAt(1).self().id());

            failsWith("40001", () -> rows(reader, "SELECT cents FROM accounts"));
            rows(writer, "UPDATE accounts SET cents = cents + 1 WHERE id = 0", "COMMIT");
            assertThat(rows(reader, "ROLLBACK", "SELECT cents FROM accounts WHERE id = 0"))
                    .isEqualTo("2");
        }
    }

    @Test
    void cancelEndsAWaitForAnotherMembersLock() throws Exception {
        try (Connection holder = cluster.connect(1);
                Connection waiter = cluster.connect(2);
                Statement waiting = waiter.createStatement()) {
            rows(holder, "BEGIN", "UPDATE accounts SET cents = 1");
            Future<Boolean> write = elsewhere(() -> waiting.execute("DELETE FROM accounts"));
            Sql.awaitWaiter(cluster.memberAt(2), holder);

            waiting.cancel();

            failsWith("57014", write);
            assertThat(rows(holder, "COMMIT", "SELECT sum(cents) FROM accounts"))
                    .isEqualTo("5");
        }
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
    void localReadSeesItsProcessesCommitsAndNeedsNoMajority() throws SQLException {
        try (Connection writer = cluster.connect(2);
                Connection local = DriverManager.getConnection(cluster.urls.get(2) + "&consistency=local");
                Connection lease = DriverManager.getConnection(cluster.urls.get(1) + "&consistency=LEASE")) {
            for (int cents = 1; cents <= 50; cents++) {
                rows(writer, "UPDATE accounts SET cents = " + cents);

                assertThat(rows(local, "SELECT max(cents) FROM accounts")).isEqualTo(Integer.toString(cents));
                assertThat(rows(lease, "SELECT max(cents) FROM accounts")).isEqualTo(Integer.toString(cents));
            }
            PandoDriver.stop(cluster.urls.get(1));
            PandoDriver.stop(cluster.urls.get(0));

            assertThat(rows(local, "SELECT max(cents) FROM accounts")).isEqualTo("50");
        }
        assertThatThrownBy(() -> DriverManager.getConnection(cluster.urls.get(2) + "&consistency=stale"))
                .hasMessageContaining("linearizable, lease or local");
    }
}
