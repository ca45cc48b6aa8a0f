package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.service.Store;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.sql.SqlRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.SplittableRandom;
import org.jdbi.v3.core.Jdbi;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command is atomic and deterministic, whatever its handler tries. */
final class CommandsTest {
    private static final Sqlite DATABASE = Sqlite.schema("""
            CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE ON CONFLICT ROLLBACK);
            CREATE TABLE child (parent REFERENCES t DEFERRABLE INITIALLY DEFERRED);
            CREATE TABLE stamped (n, at DEFAULT CURRENT_TIMESTAMP, token DEFAULT (hex(randomblob(4))));
            CREATE INDEX by_day ON stamped (date(at));
            CREATE TRIGGER touch AFTER UPDATE ON t BEGIN
              INSERT INTO stamped (n, at) VALUES (CASE WHEN 1 THEN 1 END, datetime('now')); -- ; END;
              SELECT CASE WHEN 0 THEN RAISE(ROLLBACK, 'a; commit') END;
            END;
            INSERT INTO t VALUES (1, 'a');
            """);
    private static final String INSERT = "INSERT INTO t VALUES (2, 'b')";

    @TempDir
    Path dir;

    private TestStore db;

    @BeforeEach
    void open() throws IOException {
        db = new TestStore(dir.resolve("a ?b#%"), DATABASE).at(0);
    }

    @AfterEach
    void close() {
        db.close();
    }

    private void assertRejected(String reason, String... statements) throws Exception {
        for (String sql : statements) {
            assertThatThrownBy(() -> db.command(INSERT, sql), "%s", sql)
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining(reason);
            assertThat(db.command("SELECT * FROM t")).isEqualTo("1|a");
        }
    }

    @Test
    void violatedConstraintUndoesOnlyItsCommand() throws Exception {
        db.command("INSERT INTO child VALUES (1)");

        assertRejected("UNIQUE", "INSERT INTO t VALUES (3, 'a')", "INSERT OR ROLLBACK INTO t VALUES (1, 'c')");
        assertRejected("FOREIGN KEY", "INSERT INTO child VALUES (9)");
        assertRejected("malformed JSON", "SELECT json('{')");

        db.command("INSERT INTO child VALUES (2)", INSERT);
        assertThat(db.query("SELECT * FROM child")).isEqualTo("1 2");
    }

    @Test
    void handlerCannotContinueAfterARollbackButCanAfterAnAbort() throws Exception {
        assertThatThrownBy(() -> db.update(connection -> {
                    assertThatThrownBy(() -> rows(connection, "INSERT INTO t VALUES (3, 'a')"))
                            .hasMessageContaining("UNIQUE");
                    return catchThrowable(() -> rows(connection, INSERT));
                }))
                .isInstanceOf(CommandRejectedException.class);
        assertThat(db.query("SELECT count(*) FROM t")).isEqualTo("1");

        db.update(connection -> {
            assertThatThrownBy(() -> rows(connection, "INSERT INTO t VALUES (1, 'c')"))
                    .hasMessageContaining("UNIQUE");
            return rows(connection, INSERT, "SAVEPOINT s", "DELETE FROM t", "ROLLBACK TO s");
        });
        assertThat(db.query("SELECT count(*) FROM t")).isEqualTo("2");
    }

    @Test
    void fullDatabaseIsNoRejectionEvenIfTheHandlerCatchesIt() {
        db.close(); // an open store keeps its file read-only for other writers
        try (Links links = new Links(db)) {
            Writer writer = new Writer(links, db.directory().resolve(DatabaseFiles.DATA));
            writer.link.set("max_page_count = 1");

            assertThatThrownBy(() -> writer.update(
                            writer.newSession(SqlRules.COMMAND, Edition.CURRENT), SplittableRandom::new, connection -> {
                                Throwable full = catchThrowable(
                                        () -> rows(connection, "INSERT INTO t VALUES (2, zeroblob(99999))"));
                                throw new CommandRejectedException(full.getMessage());
                            }))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("full");
        }
    }

    @Test
    void sqlThatDoesNotCompileIsNoRejection() {
        assertThatThrownBy(() -> db.command("SELECT missing FROM t")).isInstanceOf(SQLException.class);
    }

    @Test
    void handlerCannotReachOtherFilesOrKeepItsConnection() throws Exception {
        assertRejected(
                "member's files", "ATTACH 'x' AS x", "VACUUM INTO 'x'", "backup to x", "EXPLAIN PRAGMA foreign_keys=0");
        assertRejected("settings", "PRAGMA journal_mode = DELETE", "pragma main.\"synchronous\"(2)");
        assertRejected("temporary", "CREATE TEMP TABLE x (a)", "CREATE TABLE temp.x (a)");
        assertRejected("belongs to Pando", "DELETE FROM [pando_records]", "SELECT * FROM dbstat");
        Connection kept = db.update(connection -> connection);
        assertThatThrownBy(() -> rows(kept, INSERT)).hasMessageContaining("has returned");
    }

    @Test
    void clockAndTimeZoneAreRejectedAlsoInDefaultsAndTriggers() throws Exception {
        assertRejected(
                "Put the time in the command",
                "INSERT INTO stamped (n) VALUES (1)",
                "UPDATE t SET name = 'z' WHERE id = 1",
                "SELECT CURRENT_DATE",
                "SELECT CURRENT_TIME",
                "SELECT date()",
                "SELECT strftime('%s')",
                "SELECT time('N' || 'OW')",
                "SELECT unixepoch('subsec')",
                "SELECT julianday(CAST('now' AS BLOB))",
                "SELECT datetime('now' || char(0) || 'x')",
                "SELECT timediff('2020-01-01', 'now')");
        assertRejected("time zone", "SELECT datetime(0, 'unixepoch', 'LocalTime')", "SELECT date('2020-01-01', 'utc')");
        assertRejected("differs between members", "SELECT total_changes()", "SELECT sqlite_version()");
        assertRejected("at random", "INSERT INTO t VALUES (9223372036854775807, 'max')");
    }

    @Test
    void clockIsAlsoRejectedInAScript() {
        assertThatThrownBy(() ->
                        db.update(connection -> connection.createStatement().executeUpdate(INSERT + "; SELECT date()")))
                .isInstanceOf(CommandRejectedException.class);
    }

    @Test
    void descriptionsOfTheConnectionAndItsExtensionsAreRejected() throws Exception {
        assertRejected("differs between members", "SELECT fts5_source_id()", "SELECT * FROM pragma_table_list");
        assertRejected("A query can read", "PRAGMA table_list");
    }

    @Test
    void otherTimesEqualThoseOfSqlite() throws Exception {
        String sql =
                "SELECT date('2020-01-31', '+1 day'), quote(unixepoch(2460000.5)), quote(unixepoch(1.5, 'unixepoch', 'subsec')),"
                        + " strftime('now %Y', 86400, 'unixepoch'), date(NULL), date('x'), julianday('2020-01-01'), timediff('2021-01-01', '2020-01-01')";

        assertThat(db.command(sql)).isEqualTo(db.query(sql)).startsWith("2020-02-01|");
    }

    @Test
    void randomValuesAndCountersDependOnlyOnTheCommand() throws Exception {
        String sql =
                "INSERT INTO stamped (n, at) VALUES (last_insert_rowid() || changes(), 0) RETURNING n, token, random(), random()";
        String first = db.command(sql);
        db.command("INSERT INTO t VALUES (5, 'e'), (6, 'f')");

        assertThat(db.command(sql)).isEqualTo(first);
        assertThat(first.split("\\|", -1)).doesNotHaveDuplicates();
    }

    @Test
    void queryCannotWriteAndDoesNotSeeLaterCommands() throws Exception {
        try (ConcurrentQueryable.Read<String> read =
                db.store.beginRead(connection -> rows(connection, "SELECT id FROM t"))) {
            db.command(INSERT);
            assertThat(read.run()).isEqualTo("1");
        }
        for (String sql : List.of("DELETE FROM t", "WITH x AS (SELECT 1) DELETE FROM t", "CREATE TEMP TABLE t (a)")) {
            assertThatThrownBy(() -> db.query(sql)).hasMessageContaining("A query cannot");
        }
        assertThat(db.query("SELECT count(*) FROM t")).isEqualTo("2");
    }

    @Test
    @Tag("slow")
    void jdbiAndJooqWorkOnTheConnection() throws Exception {
        Store.Work<Connection, Long> withJdbi = connection -> Jdbi.create(connection)
                .inTransaction(handle -> handle.createUpdate("INSERT INTO t (name) VALUES (:name)")
                        .bind("name", "b")
                        .executeAndReturnGeneratedKeys()
                        .mapTo(long.class)
                        .one());
        Store.Work<Connection, Integer> withJooq = connection -> DSL.using(connection, SQLDialect.SQLITE)
                .insertInto(DSL.table("t"))
                .values(3, "c")
                .execute();

        assertThat(db.update(withJdbi)).isEqualTo(2);
        assertThat(db.update(withJooq)).isEqualTo(1);

        assertThatThrownBy(() -> db.update(withJdbi)).isInstanceOf(CommandRejectedException.class);
        assertThatThrownBy(() -> db.update(withJooq)).isInstanceOf(CommandRejectedException.class);
        assertThat(db.query("SELECT * FROM t ORDER BY id")).isEqualTo("1|a 2|b 3|c");
    }
}
