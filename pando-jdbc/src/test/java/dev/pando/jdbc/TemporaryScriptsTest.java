package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.jdbc.internal.connection.MemberDatabase;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs scripts with temporary tables on the driver and on plain SQLite, and requires the same outcomes. */
@Tag("extended")
@Tag("real-clock")
final class TemporaryScriptsTest {
    private static final String SHARED = "jdbc:pando:file:temporary-scripts?mode=memory&cache=shared";

    /** Starts a line that runs on a second connection. */
    private static final String OTHER = "other: ";

    private static final String START = """
            CREATE TABLE t (id INTEGER PRIMARY KEY, v)
            INSERT INTO t VALUES (1, 'a'), (2, 'b')
            PRAGMA foreign_keys = ON
            """;

    @TempDir
    private Path dir;

    @Test
    void queriesSeeTheCountersOfATemporaryWrite() throws SQLException {
        compare("""
                CREATE TEMP TABLE x (id INTEGER PRIMARY KEY)
                SELECT last_insert_rowid(), count(*) FROM x
                BEGIN
                INSERT INTO x VALUES (77), (78), (79)
                SELECT last_insert_rowid(), changes()
                COMMIT
                INSERT INTO t VALUES (9, 'c')
                SELECT last_insert_rowid(), changes(), count(*) FROM x
                """);
    }

    @Test
    void countersFollowTriggersAndVirtualTables() throws SQLException {
        compare("""
                CREATE TEMP TABLE x (id INTEGER PRIMARY KEY)
                CREATE TEMP TABLE log (id INTEGER PRIMARY KEY, v)
                INSERT INTO log VALUES (100, 0), (101, 0)
                CREATE TEMP TRIGGER g AFTER INSERT ON x BEGIN INSERT INTO log (v) VALUES (last_insert_rowid()); \
                INSERT INTO log (v) VALUES (last_insert_rowid() || '/' || changes()); END
                INSERT INTO x SELECT count(*) FROM log
                SELECT last_insert_rowid()
                SELECT * FROM log
                CREATE VIRTUAL TABLE temp.f USING fts5(a)
                INSERT INTO f (rowid, a) VALUES (44, 'x')
                SELECT last_insert_rowid()
                """);
    }

    @Test
    void deferredViolationFailsTheCommitAndCanBeCorrected() throws SQLException {
        compare("""
                CREATE TEMP TABLE p (id PRIMARY KEY)
                CREATE TEMP TABLE c (p REFERENCES p DEFERRABLE INITIALLY DEFERRED)
                BEGIN
                INSERT INTO c VALUES (1)
                COMMIT
                DELETE FROM t
                COMMIT
                other: SELECT * FROM t
                INSERT INTO p VALUES (1)
                COMMIT
                SELECT * FROM c
                """);
    }

    @Test
    void pragmasInsideATransactionApply() throws SQLException {
        compare("""
                CREATE TEMP TABLE p (id PRIMARY KEY)
                CREATE TEMP TABLE c (p REFERENCES p)
                CREATE TEMP TRIGGER g AFTER INSERT ON p WHEN new.id < 3 BEGIN INSERT INTO p VALUES (new.id + 1); END
                BEGIN
                PRAGMA defer_foreign_keys = ON
                INSERT INTO c VALUES (3)
                COMMIT
                PRAGMA recursive_triggers = ON
                INSERT INTO p VALUES (0)
                COMMIT
                SELECT * FROM p, c
                INSERT INTO c VALUES (4)
                """);
    }

    @Test
    void childThatIsOlderThanItsParentIsCopied() throws SQLException {
        compare("""
                CREATE TEMP TABLE c (p REFERENCES P (id))
                CREATE TEMP TABLE p (id)
                CREATE UNIQUE INDEX ids ON p (id)
                INSERT INTO p VALUES (1)
                INSERT INTO c VALUES (1)
                DELETE FROM t WHERE id IN c
                SELECT * FROM t, c
                """);
    }

    @Test
    void ownSequenceTableHidesTheStoredOne() throws SQLException {
        compare("""
                CREATE TABLE s (id INTEGER PRIMARY KEY AUTOINCREMENT)
                INSERT INTO s VALUES (5)
                CREATE TEMP TABLE x (id INTEGER PRIMARY KEY AUTOINCREMENT)
                INSERT INTO x VALUES (9)
                SELECT * FROM sqlite_sequence
                DELETE FROM sqlite_sequence
                other: SELECT * FROM sqlite_sequence
                """);
    }

    @Test
    void triggerWhoseTableIsGoneBlocksNoWrite() throws SQLException {
        compare("""
                CREATE TABLE u (v)
                CREATE TEMP TRIGGER g AFTER INSERT ON u BEGIN SELECT 1; END
                other: DROP TABLE u
                DELETE FROM t
                SELECT * FROM t
                """);
    }

    @Test
    void tableHidesAPragmaOfItsName() throws SQLException {
        compare("""
                CREATE TABLE pragma_cache_size AS SELECT 3
                CREATE TEMP TABLE pragma_foreign_keys AS SELECT 4
                SELECT * FROM pragma_cache_size
                SELECT * FROM pragma_foreign_keys
                """);
    }

    @Test
    void vacuumTakesItsFileNameFromTheTemporaryTable() throws SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:pando::memory:")) {
            rows(db, "CREATE TABLE f AS SELECT '" + dir.resolve("stored.db") + "' AS name");
            rows(db, "CREATE TEMP TABLE f AS SELECT '" + dir.resolve("own.db") + "' AS name");

            rows(db, "VACUUM INTO (SELECT name FROM f)");
        }
        assertThat(dir.toFile().list()).containsExactly("own.db");
    }

    @Test
    void migrationSeesItsOtherConnectionUntilItWritesATemporaryTable() throws SQLException {
        try (Connection db = DriverManager.getConnection(SHARED);
                Connection other = DriverManager.getConnection(SHARED)) {
            rows(db, "CREATE TABLE t (v)", "CREATE TEMP TABLE x (v)");
            db.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
            rows(db, "BEGIN", "SELECT * FROM x");
            rows(other, "INSERT INTO t VALUES (1)");
            assertThat(rows(db, "INSERT INTO x SELECT v FROM t", "SELECT * FROM x"))
                    .isEqualTo("1");

            rows(other, "INSERT INTO t VALUES (2)");

            assertThat(rows(db, "SELECT * FROM t")).isEqualTo("1");
            Sql.failsWith(Sql.SERIALIZATION_FAILURE, () -> rows(db, "DELETE FROM t WHERE v NOT IN x"));
        }
    }

    @Test
    void writeIsRefusedIfATriggerWouldMoveToAnotherTable() throws SQLException {
        try (Connection db = DriverManager.getConnection(SHARED)) {
            rows(db, "CREATE TABLE t (v)", "CREATE TEMP TRIGGER g AFTER INSERT ON t BEGIN SELECT 1; END");
            rows(db, "CREATE TEMP TABLE T (v)");

            assertThatThrownBy(() -> rows(db, "INSERT INTO main.t VALUES (1)")).hasMessageContaining("ON main.t");

            rows(db, "DROP TRIGGER g", "DROP TABLE temp.t");
            rows(db, "CREATE TEMP TRIGGER g AFTER INSERT ON main.t BEGIN INSERT INTO t VALUES (2); END");
            rows(db, "CREATE TEMP TABLE t (v)", "INSERT INTO main.t VALUES (1)");
            assertThat(rows(db, "SELECT * FROM temp.t")).isEqualTo("2");
        }
    }

    @Test
    void refusalNamesATableWhoseRowsPrecedeTheirParents() throws SQLException {
        try (Connection db = DriverManager.getConnection(SHARED + "&foreign_keys=true")) {
            rows(db, "CREATE TABLE t (v)", "CREATE TEMP TABLE tree (id INTEGER PRIMARY KEY, up REFERENCES tree)");
            rows(db, "INSERT INTO tree VALUES (2, NULL), (1, 2)");

            assertThatThrownBy(() -> rows(db, "INSERT INTO t SELECT id FROM tree"))
                    .hasMessageContaining("while tree exists");
        }
    }

    private void compare(String script) throws SQLException {
        List<String> expected = run("jdbc:sqlite:" + dir.resolve("plain.db") + "?journal_mode=WAL", script);

        assertThat(run(SHARED, script)).containsExactlyElementsOf(expected);
    }

    private static List<String> run(String url, String script) throws SQLException {
        List<String> outcomes = new ArrayList<>();
        try (Connection db = DriverManager.getConnection(url);
                Connection other = DriverManager.getConnection(url)) {
            for (String line : (START + script).lines().toList()) {
                outcomes.add(line + ": " + outcomeOf(line.startsWith(OTHER) ? other : db, line.replace(OTHER, "")));
            }
        }
        return outcomes;
    }

    private static String outcomeOf(Connection db, String sql) {
        try {
            return rows(db, sql);
        } catch (SQLException e) {
            return "error " + e.getErrorCode();
        }
    }
}
