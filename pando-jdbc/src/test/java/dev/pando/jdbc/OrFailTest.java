package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every member keeps the same rows of a write that fails under {@code FAIL}. */
@Tag("extended")
@Tag("real-clock")
final class OrFailTest {
    private static final String UNIQUE_VIOLATION = "23505";
    private static final String TABLE = "CREATE TABLE t (v UNIQUE, token DEFAULT (random()))";
    private static final String FAILING_INSERT = "INSERT OR FAIL INTO t (v) VALUES (1), (2), (1), (3)";

    @TempDir
    Path dir;

    @Test
    void everyMemberKeepsTheRowsBeforeTheViolation() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "60s");
                Connection db = cluster.connect(1)) {
            rows(db, TABLE, "CREATE TABLE log (v)", """
                    CREATE TRIGGER logged BEFORE DELETE ON t BEGIN
                        INSERT INTO log VALUES (old.v);
                        SELECT RAISE(FAIL, 'kept') WHERE old.v = 1;
                        SELECT RAISE(ABORT, 'undone');
                    END""");

            failsWith(UNIQUE_VIOLATION, () -> rows(db, FAILING_INSERT));
            db.setAutoCommit(false);
            failsWith("23000", () -> rows(db, "DELETE FROM t WHERE v = 1"));
            failsWith("23000", () -> rows(db, "DELETE FROM t WHERE v = 2"));
            db.setAutoCommit(true);

            String tokens = rows(db, "SELECT token FROM t");
            for (int i = 0; i < 3; i++) {
                try (Connection member = cluster.connect(i)) {
                    assertThat(rows(member, "SELECT v FROM t")).isEqualTo("1 2");
                    assertThat(rows(member, "SELECT token FROM t")).isEqualTo(tokens);
                    assertThat(rows(member, "SELECT v FROM log")).isEqualTo("1");
                }
            }
        }
    }

    @Test
    void noRowsAreKeptWhileRelease07MayShareTheCluster() throws SQLException {
        String url = "jdbc:pando:" + dir.resolve("data") + "?max-protocol-level=6";
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, TABLE);

            failsWith(UNIQUE_VIOLATION, () -> rows(db, FAILING_INSERT));

            assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("0");
        } finally {
            PandoDriver.stop(url);
        }
    }
}
