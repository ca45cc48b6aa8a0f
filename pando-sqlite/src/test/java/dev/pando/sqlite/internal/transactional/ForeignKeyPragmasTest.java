package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a handler or a migration which depends on {@code PRAGMA foreign_keys} either leaves the same rows as
 * plain SQLite, or fails. In scripts, {@code SAME} stands for the declared setting and {@code OTHER} for its opposite.
 */
@Tag("extended")
final class ForeignKeyPragmasTest {
    private static final String SCHEMA = """
            CREATE TABLE p (id INTEGER PRIMARY KEY, name);
            CREATE TABLE c (p REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE);
            CREATE TABLE q (id INTEGER PRIMARY KEY, name);
            CREATE TABLE d (q REFERENCES q);
            CREATE TABLE r (id INTEGER PRIMARY KEY);
            CREATE TABLE e (id PRIMARY KEY, r REFERENCES r ON DELETE SET NULL) WITHOUT ROWID;
            CREATE TABLE other (v);
            INSERT INTO p VALUES (1, 'a'), (2, 'b'), (3, 'c'); INSERT INTO c VALUES (1), (3);
            INSERT INTO q VALUES (1, 'a'), (2, 'b'); INSERT INTO d VALUES (2);
            INSERT INTO r VALUES (1); INSERT INTO e VALUES (1, 1);
            """;
    private static final String REBUILD =
            "CREATE TABLE u (id INTEGER PRIMARY KEY, name); INSERT INTO u SELECT * FROM p;"
                    + " DROP TABLE p; ALTER TABLE u RENAME TO p";

    @TempDir
    Path dir;

    private static Sqlite declared(boolean enforcesKeys) {
        return enforcesKeys ? Sqlite.schema(SCHEMA) : Sqlite.schema(SCHEMA).withoutForeignKeys();
    }

    private static String onPlainSqlite(boolean enforcesKeys, String script) throws SQLException {
        try (Connection db = DriverManager.getConnection("jdbc:sqlite::memory:?foreign_keys=" + enforcesKeys)) {
            db.createStatement().executeUpdate(SCHEMA + script);
            return rowsOf(db);
        }
    }

    private static String rowsOf(Connection db) throws SQLException {
        List<String> tables = new ArrayList<>();
        for (String table : List.of("p", "c", "q", "d", "r", "e", "other")) {
            tables.add(table + ": " + TestStore.rows(db, "SELECT * FROM " + table));
        }
        return tables.toString();
    }

    private static String rowsOf(MigratingStore db) throws Exception {
        try (ConcurrentQueryable.Read<String> read = db.store.beginRead(ForeignKeyPragmasTest::rowsOf)) {
            return read.run();
        }
    }

    static List<String> changingStatements() {
        return List.of(
                "REPLACE INTO p VALUES (1, 'x')",
                "DELETE FROM p WHERE id = 3; INSERT INTO p (name) VALUES ('admin')",
                "DELETE FROM p",
                "UPDATE p SET id = 9 WHERE id = 1",
                "DELETE FROM r",
                "INSERT INTO c VALUES (9)",
                "DELETE FROM q WHERE id = 2",
                "PRAGMA legacy_alter_table = ON; ALTER TABLE p RENAME TO x",
                REBUILD);
    }

    @ParameterizedTest
    @MethodSource("changingStatements")
    void handlerFailsIfItsPragmaWouldChangeTheOutcome(String script) throws Exception {
        for (boolean enforcesKeys : List.of(true, false)) {
            try (MigratingStore db =
                    new MigratingStore(dir.resolve("" + enforcesKeys), declared(enforcesKeys)).migrate()) {
                EffectStore.Update<Connection> handler = connection -> {
                    try {
                        connection
                                .createStatement()
                                .executeUpdate("PRAGMA foreign_keys = " + !enforcesKeys + ";" + script);
                    } catch (SQLException | RuntimeException e) {
                        // A handler cannot hide the difference.
                    }
                };

                assertThatThrownBy(() -> db.store.evaluate(db, handler))
                        .isInstanceOf(CommandRejectedException.class)
                        .hasMessageContaining("cannot turn foreign keys " + (enforcesKeys ? "off" : "on"));
                db.store.rollBack();
                assertThat(rowsOf(db)).isEqualTo(onPlainSqlite(enforcesKeys, ""));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PRAGMA foreign_keys = OTHER; INSERT INTO c VALUES (2); INSERT INTO other VALUES (1); DELETE FROM other",
                "PRAGMA foreign_keys = OTHER; UPDATE p SET name = replace(name, 'a', 'x'); DELETE FROM p WHERE id = 2",
                "PRAGMA foreign_keys = OTHER; DELETE FROM c; DELETE FROM p; REPLACE INTO q VALUES (2, 'x')",
                "PRAGMA foreign_keys = OTHER; CREATE TABLE x (v); DROP TABLE x; ALTER TABLE p ADD COLUMN more",
                "PRAGMA foreign_keys = OTHER; PRAGMA foreign_keys = SAME; DELETE FROM p",
                "PRAGMA foreign_keys = SAME; REPLACE INTO p VALUES (1, 'x')",
                "PRAGMA foreign_keys = OTHER; REPLACE INTO p VALUES (7, 'new'); UPDATE p SET name = 'x' WHERE id = 1",
                "BEGIN; PRAGMA foreign_keys = OTHER; DELETE FROM p; COMMIT"
            })
    void handlerWhosePragmaChangesNoOutcomeSucceeds(String template) throws Exception {
        for (boolean enforcesKeys : List.of(true, false)) {
            String script = template.replace("OTHER", "" + !enforcesKeys).replace("SAME", "" + enforcesKeys);
            try (MigratingStore db =
                    new MigratingStore(dir.resolve("" + enforcesKeys), declared(enforcesKeys)).migrate()) {
                db.command(script.split(";"));

                assertThat(rowsOf(db)).isEqualTo(onPlainSqlite(enforcesKeys, script));
            }
        }
    }

    @Test
    void earlierOrphansDoNotFailAHandlerThatTurnsForeignKeysOn() throws Exception {
        try (MigratingStore db = new MigratingStore(dir, declared(/* enforcesKeys= */ false)).migrate()) {
            db.command("INSERT INTO c VALUES (9)");
            db.command("PRAGMA foreign_keys = ON", "INSERT INTO c VALUES (2)");

            assertThat(db.query("SELECT * FROM c")).isEqualTo("1 3 9 2");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM p WHERE id = 3; INSERT INTO p (name) VALUES ('admin')",
                "DELETE FROM r; INSERT INTO r DEFAULT VALUES",
                "REPLACE INTO p VALUES (1, 'x')",
                "UPDATE p SET id = 9 WHERE id = 1; INSERT INTO p VALUES (1, 'x')",
                "CREATE TABLE x (v); DROP TABLE x; DELETE FROM p; INSERT INTO p VALUES (1, 'x'), (3, 'y')",
                "PRAGMA foreign_keys = OFF; REPLACE INTO p VALUES (1, 'x'); PRAGMA foreign_keys = ON; UPDATE p SET name = 'y'",
                "PRAGMA foreign_keys = OFF; " + REBUILD + "; PRAGMA foreign_keys = ON; DELETE FROM p WHERE id = 2",
                "CREATE TABLE x (v UNIQUE ON CONFLICT REPLACE); PRAGMA foreign_keys = OFF; " + REBUILD
                        + "; PRAGMA foreign_keys = ON; INSERT INTO p VALUES (8, 'x')",
                "PRAGMA foreign_keys = ON; DELETE FROM p; PRAGMA foreign_keys = OFF; DELETE FROM other"
            })
    void migrationHasTheRowsOfPlainSqlite(String script) throws Exception {
        for (boolean enforcesKeys : List.of(true, false)) {
            Sqlite.Migration code = connection -> connection.createStatement().executeUpdate(script);
            for (Sqlite database : List.of(
                    declared(enforcesKeys).migration(1, script),
                    declared(enforcesKeys).migration(1, code))) {
                try (MigratingStore db = new MigratingStore(Files.createTempDirectory(dir, ""), database).migrate()) {
                    assertThat(rowsOf(db)).isEqualTo(onPlainSqlite(enforcesKeys, script));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM q WHERE id = 2; INSERT INTO q (name) VALUES ('admin')",
                "DELETE FROM q; INSERT INTO q VALUES (2, 'admin')",
                REBUILD + "; DELETE FROM p WHERE id = 3; INSERT INTO p (name) VALUES ('admin')",
                REBUILD + "; UPDATE p SET id = id - 2",
                REBUILD
                        + "; CREATE TRIGGER again AFTER DELETE ON p BEGIN INSERT INTO p VALUES (old.id, 0); END; DELETE FROM p WHERE id = 1",
                REBUILD + "; REPLACE INTO p VALUES (1, 'x')"
            })
    void migrationFailsIfNeitherSettingGivesItsOutcome(String script) throws Exception {
        try (MigratingStore db =
                new MigratingStore(dir, declared(/* enforcesKeys= */ true).migration(1, script))) {
            assertThatThrownBy(db::migrate).hasMessageContainingAll("Migration 1", "needs foreign keys on");
        }
    }

    @Test
    void migrationThatAddsARowWithoutAParentFails() throws Exception {
        try (MigratingStore db =
                new MigratingStore(dir, declared(/* enforcesKeys= */ true).migration(1, "INSERT INTO d VALUES (9)"))) {
            assertThatThrownBy(db::migrate).hasMessageContaining("violates a foreign key of [d]");
        }
    }
}
