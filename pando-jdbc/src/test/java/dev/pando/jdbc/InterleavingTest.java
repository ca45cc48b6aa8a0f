package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.service.ServiceClient;
import dev.pando.testsupport.Sweep;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that transactions are strictly serializable. A plain SQLite database, the <i>model</i>, runs each committed
 * transaction at the moment of its commit, and must give the same results.
 *
 * <p>The test interleaves the statements of transactions on three members, one at a time, with declared commands,
 * checkpoints and changes of the leader. The write lock's lease is so short that each statement takes the lock from
 * another transaction.
 */
@Tag("slow")
@Tag("real-clock")
final class InterleavingTest {
    private static final int STEPS = 400;
    private static final String DUMP = "SELECT * FROM t";

    private static final String[] SCHEMA = {
        "CREATE TABLE t (id INTEGER PRIMARY KEY, v CHECK (v < 12))", "INSERT INTO t VALUES (0, 0), (1, 0), (2, 0)"
    };

    private static final List<String> READS = List.of(
            "SELECT v FROM t WHERE id = 0",
            "SELECT v FROM t WHERE id = 1",
            "SELECT v FROM t WHERE id = 2",
            "SELECT count(*) FROM t");

    /** {@code N} stands for one of the first three ids. */
    private static final List<String> WRITES = List.of(
            "UPDATE t SET v = v + 5 WHERE id = N",
            "UPDATE t SET v = v + 1 WHERE id = N RETURNING v",
            "UPDATE t SET v = N WHERE id = N",
            "INSERT INTO t (v) VALUES (N) RETURNING id",
            "DELETE FROM t WHERE id > 2 AND v = N",
            "SAVEPOINT s; UPDATE t SET v = v + 1 RETURNING v; ROLLBACK TO s; RELEASE s");

    private Connection model;
    private int commits;
    private int commitsAfterAnother;
    private int conflicts;

    /** How often a member's state was replaced with a checkpoint, which may fail its open transactions. */
    private int replacements;

    private record Seen(String sql, String result) {}

    static int[] seeds() {
        return Sweep.seeds(/* fullCount= */ 6, /* sampledCount= */ 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void committedTransactionsHaveTheResultsOfTheirCommitOrder(int seed, @TempDir Path dir) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        List<Caller> callers = new ArrayList<>();
        try (ThreeMembers cluster = new ThreeMembers(dir, /* lease= */ "1ms");
                Connection plain = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            model = plain;
            for (int i = 0; i < 4; i++) {
                callers.add(new Caller(cluster.connect(i % 3)));
            }
            rows(model, SCHEMA);
            rows(callers.get(0).db, SCHEMA);
            for (int step = 1; step <= STEPS; step++) {
                Caller caller = callers.get(random.nextInt(callers.size()));
                int commitsBefore = commits;
                if (random.nextInt(15) == 0) {
                    submitCommand(cluster, random);
                } else {
                    Sql.elsewhere(() -> caller.step(random)).get(); // a thread may not wait for its own transaction
                }
                if (commits > commitsBefore) {
                    requireModelOnAll(cluster);
                }
                if (step % 100 == 0) {
                    cluster.memberAt(0).transferLeadership();
                }
                if (step % 100 == 50) {
                    cluster.memberAt(0)
                            .replaceState(
                                    cluster.memberAt(random.nextInt(3)).self().id());
                    replacements++;
                }
            }
            requireModelOnAll(cluster);
            for (Caller caller : callers) {
                caller.db.close();
            }
        }
        assertThat(commitsAfterAnother).isPositive();
        assertThat(conflicts).isPositive();
    }

    private void submitCommand(ThreeMembers cluster, SplittableRandom random) throws SQLException {
        String sql = "UPDATE t SET v = (v + 1) % 12 WHERE id = " + random.nextInt(3) + " RETURNING v";
        ServiceClient client = SqlService.SERVICE.of(cluster.memberAt(random.nextInt(3)));
        assertThat(client.submit(new SqlService.Run(sql))).isEqualTo(rows(model, sql));
        commits++;
    }

    private void requireModelOnAll(ThreeMembers cluster) throws SQLException {
        for (int i = 0; i < 3; i++) {
            try (Connection db = cluster.connect(i)) {
                assertThat(rows(db, DUMP)).isEqualTo(rows(model, DUMP));
            }
        }
    }

    private static String resultOf(Connection db, String sql) throws SQLException {
        try {
            String rows = rows(db, sql);
            boolean isCounted = sql.matches("(UPDATE|DELETE).*") && !sql.contains("RETURNING");
            return isCounted ? rows(db, "SELECT changes()") : rows;
        } catch (SQLException e) {
            if (!e.getMessage().contains("CHECK constraint")) {
                throw e;
            }
            return "violation";
        }
    }

    /** A connection, and what its open transaction has seen. */
    private final class Caller {
        private final Connection db;
        private final List<Seen> seen = new ArrayList<>();
        private final Map<String, String> readsAtStart = new HashMap<>();
        private int commitsAtStart;
        private int replacementsAtStart;
        private boolean hasWritten;

        Caller(Connection db) {
            this.db = db;
        }

        Void step(SplittableRandom random) throws SQLException {
            try {
                if (!seen.isEmpty() && random.nextInt(3) == 0) {
                    commit();
                } else {
                    runStatement(random);
                }
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as("%s", e).isEqualTo(SERIALIZATION_FAILURE);
                assertThat(commits + replacements)
                        .as("a conflict needs another commit or a checkpoint")
                        .isGreaterThan(commitsAtStart + replacementsAtStart);
                conflicts++;
                db.rollback();
                seen.clear();
            }
            return null;
        }

        private void runStatement(SplittableRandom random) throws SQLException {
            if (seen.isEmpty()) {
                begin();
            }
            boolean isWrite = random.nextBoolean();
            List<String> choices = isWrite ? WRITES : READS;
            String script = choices.get(random.nextInt(choices.size())).replaceAll("\\bN\\b", "" + random.nextInt(3));
            hasWritten |= isWrite;
            for (String sql : script.split("; ", -1)) {
                seen.add(new Seen(sql, resultOf(db, sql)));
            }
            if (!hasWritten) {
                assertThat(seen).last().isEqualTo(new Seen(script, readsAtStart.get(script)));
            }
        }

        private void begin() throws SQLException {
            db.setAutoCommit(false);
            hasWritten = false;
            commitsAtStart = commits;
            replacementsAtStart = replacements;
            for (String read : READS) {
                readsAtStart.put(read, rows(model, read));
            }
        }

        private void commit() throws SQLException {
            db.commit();
            if (hasWritten) {
                rows(model, "BEGIN");
                for (Seen statement : seen) {
                    assertThat(resultOf(model, statement.sql)).as("%s", seen).isEqualTo(statement.result);
                }
                rows(model, "COMMIT");
                commitsAfterAnother += commits > commitsAtStart ? 1 : 0;
                commits++;
            }
            seen.clear();
        }
    }
}
