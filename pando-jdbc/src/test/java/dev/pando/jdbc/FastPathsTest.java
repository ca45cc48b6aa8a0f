package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.internal.service.AppliedBarrier;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the driver's shortcuts save their work, and give the results of plain SQLite. */
@Tag("extended")
@Tag("real-clock")
final class FastPathsTest {
    @TempDir
    Path dir;

    private String url;
    private Member member;
    private Connection db;
    private Connection plain;

    @BeforeEach
    void start() throws SQLException {
        url = "jdbc:pando:" + dir.resolve("data");
        member = PandoDriver.start(url, Raft.options());
        db = DriverManager.getConnection(url);
        plain = DriverManager.getConnection("jdbc:sqlite::memory:");
    }

    @AfterEach
    void stop() throws SQLException {
        plain.close();
        db.close();
        PandoDriver.stop(url);
    }

    /** Taking and renewing the lock still needs a few entries. */
    @Test
    void transactionsThatOnlyReadAppendNoEntries() throws SQLException {
        rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)");
        long before = member.status().commitIndex();

        for (int i = 0; i < 200; i++) {
            assertThat(rows(db, "BEGIN", "SELECT v FROM t")).isEqualTo("1");
            rows(db, "COMMIT");
        }

        assertThat(member.status().commitIndex() - before).isLessThan(50);
    }

    @Test
    void stoppedSoleVoterConfirmsNoRead() {
        assertThat(barrier(member)).succeedsWithin(RealClock.TIMEOUT).isEqualTo(true);

        PandoDriver.stop(url);

        assertThatThrownBy(() -> barrier(member).join()).hasCauseInstanceOf(ClosedException.class);
    }

    @Test
    @Tag("slow")
    void formerSoleVoterConfirmsNoReadWithoutAQuorum() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "10m")) {
            PandoDriver.stop(cluster.urls.get(1));
            PandoDriver.stop(cluster.urls.get(2));

            assertThat(barrier(cluster.memberAt(0))).isNotDone();
        }
    }

    private static CompletableFuture<Boolean> barrier(Member member) {
        return ((AppliedBarrier) member).awaitApplied(/* leaseSuffices= */ false);
    }

    /** Every seventh run fails at its second row, or skips that row, long after the statement has lost its savepoint. */
    @ParameterizedTest
    @ValueSource(strings = {"ABORT", "FAIL", "IGNORE", "REPLACE"})
    void repeatedWriteHasTheRowsAndRowIdsOfPlainSqlite(String onConflict) throws SQLException {
        assertThat(repeatWrite(db, onConflict)).isEqualTo(repeatWrite(plain, onConflict));
    }

    private static List<String> repeatWrite(Connection db, String onConflict) throws SQLException {
        List<String> seen = new ArrayList<>();
        rows(db, "CREATE TABLE t (v UNIQUE)", "BEGIN");
        try (PreparedStatement insert = db.prepareStatement(
                "INSERT OR " + onConflict + " INTO t VALUES (?), (?)", Statement.RETURN_GENERATED_KEYS)) {
            for (int run = 1; run <= 100; run++) {
                insert.setInt(1, run % 11 == 0 ? 1 : run);
                insert.setInt(2, run % 7 == 0 ? 1 : -run);
                seen.add(outcome(insert));
            }
        }
        seen.add(rows(db, "SELECT last_insert_rowid()"));
        seen.add(rows(db, "COMMIT", "SELECT rowid, v FROM t"));
        return seen;
    }

    private static String keyOf(Statement insert) throws SQLException {
        try (ResultSet key = insert.getGeneratedKeys()) {
            return Sql.text(key);
        }
    }

    private static String outcome(PreparedStatement insert) throws SQLException {
        try {
            return insert.executeUpdate() + " rows, key " + keyOf(insert);
        } catch (SQLException e) {
            return "error " + e.getErrorCode() + ", key " + keyOf(insert);
        }
    }

    @Test
    void gettersOfAResultAfterAWriteConvertAsInPlainSqlite() throws SQLException {
        assertThat(readAfterWrite(db)).isEqualTo(readAfterWrite(plain));
    }

    private static List<Object> readAfterWrite(Connection db) throws SQLException {
        List<Object> seen = new ArrayList<>();
        rows(db, "CREATE TABLE t (v)", "BEGIN");
        rows(db, "INSERT INTO t VALUES (0), (7), (5000000000), (-1.5), ('12abc'), (''), (NULL), (x'31'), ('é')");
        List<Getter> getters = List.of(
                row -> row.getString("V"), row -> row.getLong(1), row -> row.getInt(1), row -> row.getDouble("v"));
        for (Getter getter : getters) {
            try (Statement query = db.createStatement();
                    ResultSet row = query.executeQuery("SELECT v FROM t")) {
                while (row.next()) {
                    seen.add(valueOrError(getter, row));
                    seen.add(row.wasNull());
                }
            }
        }
        return seen;
    }

    private static Object valueOrError(Getter getter, ResultSet row) {
        try {
            return getter.get(row);
        } catch (SQLException e) {
            return e.getMessage();
        }
    }

    private interface Getter {
        Object get(ResultSet row) throws SQLException;
    }
}
