package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.OUTCOME_UNKNOWN;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.untilItWaits;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@link Payments}, the guide's example, pays exactly once when it is retried after a commit with an
 * unknown outcome.
 */
@Tag("slow")
@Tag("real-clock")
final class UnknownOutcomeTest {
    @Test
    void manualShowsTheTestedRecipe() throws IOException {
        String source = Files.readString(Path.of("src/test/java/dev/pando/jdbc/Payments.java"));
        String method = source.substring(source.indexOf("static void pay"), source.lastIndexOf('}'));

        assertThat(Path.of("../docs/reference/jdbc.md")).content().contains(method);
    }

    /** The leader has the commit, but its member cannot apply it. */
    private static void payWithUnknownOutcome(ThreeMembers cluster) throws SQLException {
        Connection db = cluster.connect(1);
        rows(db, "CREATE TABLE payments (id PRIMARY KEY)", "CREATE TABLE account AS SELECT 100 AS cents");
        db.setAutoCommit(false);
        rows(db, "SELECT * FROM account");
        cluster.gates.get(1).close(cluster.memberAt(0));
        db.setNetworkTimeout(Runnable::run, 200);

        failsWith(OUTCOME_UNKNOWN, () -> Payments.pay(db, "first", 30));

        assertThat(db.isClosed()).isTrue();
        db.rollback();
    }

    @Test
    void cancelledCommitThatItsMemberCannotApplyClosesItsConnection(@TempDir Path dir) throws Exception {
        try (ThreeMembers cluster = new ThreeMembers(dir, /* lease= */ "10m");
                Connection db = cluster.connect(1);
                Statement sql = db.createStatement()) {
            rows(db, "CREATE TABLE t (v)", "BEGIN", "INSERT INTO t VALUES (1)");
            cluster.gates.get(1).close(cluster.memberAt(0));
            Future<Boolean> commit = untilItWaits(() -> sql.execute("COMMIT"));

            sql.cancel();

            failsWith(OUTCOME_UNKNOWN, commit);
            assertThat(db.isClosed()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void recipePaysOnceOnAnyMember(int member, @TempDir Path dir) throws Exception {
        try (ThreeMembers cluster = new ThreeMembers(dir, /* lease= */ "10m");
                Connection retry = cluster.connect(member)) {
            payWithUnknownOutcome(cluster);

            Future<String> cents = untilItWaits(() -> {
                Payments.pay(retry, "first", 30);
                return rows(retry, "SELECT cents FROM account");
            });
            cluster.gates.get(1).open();

            assertThat(cents.get()).isEqualTo("70");
        }
    }
}
