package dev.pando.sqlite.internal.onstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MigrationsTest {
    private static final String SCHEMA =
            "CREATE TABLE t (id INTEGER PRIMARY KEY, n); CREATE TABLE c (t REFERENCES t ON DELETE CASCADE)";
    private static final Sqlite FIRST = Sqlite.schema(SCHEMA);
    private static final String ADD = "ALTER TABLE t ADD COLUMN m; UPDATE t SET m = n * 2";
    private static final String REBUILD = "CREATE TABLE u (id INTEGER PRIMARY KEY); INSERT INTO u SELECT id FROM t;"
            + " DROP TABLE t; ALTER TABLE u RENAME TO t";

    @TempDir
    Path dir;

    @Test
    void migrationRunsOnceWhenItsVersionIsActive() throws Exception {
        Sqlite second = FIRST.migration(1, ADD).migration(3, db -> TestStore.rows(db, "UPDATE t SET m = m + 1"));
        try (TestStore db = new TestStore(dir, second)) {
            assertThat(db.query("SELECT count(m) FROM t"))
                    .as("before the schema's entry")
                    .isEqualTo("0");
            db.at(0).command("INSERT INTO t VALUES (1, 5)");
            assertThat(db.query("SELECT * FROM t")).isEqualTo("1|5");
            assertThat(db.store.nextMigration()).hasValue(1);
            assertThat(db.at(4).at(4).query("SELECT * FROM t")).isEqualTo("1|5|11");
        }
        try (TestStore db = new TestStore(dir, second)) {
            assertThat(db.at(4).query("SELECT * FROM t")).isEqualTo("1|5|11");
        }
    }

    @Test
    void rebuildingATableKeepsTheRowsThatReferToIt() throws Exception {
        Sqlite rebuilt = FIRST.migration(1, REBUILD).migration(2, "DELETE FROM t");
        try (TestStore db = new TestStore(dir, rebuilt)) {
            db.at(0).command("INSERT INTO t VALUES (1, 5)", "INSERT INTO c VALUES (1)");

            assertThat(db.at(1).query("SELECT * FROM c")).isEqualTo("1");
            assertThatThrownBy(() -> db.command("INSERT INTO c VALUES (9)")).hasMessageContaining("FOREIGN KEY");
            assertThatIllegalStateException().isThrownBy(() -> db.at(2)).withMessageContaining("Migration 2 failed");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Prisma, in three generations
                "PRAGMA foreign_keys=OFF; REBUILD; PRAGMA foreign_key_check; PRAGMA foreign_keys=ON;",
                "PRAGMA foreign_keys=OFF; REBUILD; PRAGMA foreign_key_check(\"t\"); PRAGMA foreign_keys=ON;",
                "PRAGMA defer_foreign_keys=ON; PRAGMA foreign_keys=OFF; REBUILD; PRAGMA foreign_keys=ON;"
                        + " PRAGMA defer_foreign_keys=OFF;",
                // Drizzle turns foreign keys on again after the first table
                "PRAGMA foreign_keys=OFF;--> statement-breakpoint\nREBUILD; PRAGMA foreign_keys=ON; REBUILD",
                // Entity Framework
                "BEGIN TRANSACTION; COMMIT; PRAGMA foreign_keys = 0; BEGIN TRANSACTION; REBUILD; COMMIT;"
                        + " PRAGMA foreign_keys = 1;",
                "pragma main.foreign_keys('on'); begin immediate; REBUILD; end",
                "PRAGMA legacy_alter_table=ON; ALTER TABLE t RENAME TO old; CREATE TABLE t (id INTEGER PRIMARY KEY);"
                        + " INSERT INTO t SELECT id FROM old; DROP TABLE old"
            })
    void generatedScriptKeepsChildRowsAndLeavesNoSettingChanged(String script) throws Exception {
        Sqlite rebuilt = FIRST.migration(1, script.replace("REBUILD", REBUILD));
        for (int level : List.of(4, 5)) {
            try (TestStore db = new TestStore(dir.resolve("level" + level), rebuilt).atLevel(level)) {
                db.at(0).command("INSERT INTO t VALUES (1, 5)", "INSERT INTO c VALUES (1)");

                assertThat(db.at(1).query("SELECT * FROM t, c")).isEqualTo("1|1");
                assertThat(db.command("SELECT * FROM pragma_legacy_alter_table"))
                        .isEqualTo("0");
                assertThat(db.command("DELETE FROM t", "SELECT * FROM c")).isEmpty();
                assertThatThrownBy(() -> db.command("PRAGMA foreign_keys=OFF")).hasMessageContaining("settings");
            }
        }
    }

    @Test
    void migrationInJavaCannotTurnForeignKeysOnByEndingItsTransaction() throws Exception {
        Sqlite rebuilt = FIRST.migration(1, connection -> {
            TestStore.rows(connection, "DELETE FROM c", "ROLLBACK", "COMMIT", "PRAGMA foreign_keys=ON");
            connection.createStatement().executeUpdate(REBUILD);
        });
        try (TestStore db = new TestStore(dir, rebuilt)) {
            db.at(0).command("INSERT INTO t VALUES (1, 5)", "INSERT INTO c VALUES (1)");

            assertThat(db.at(1).query("SELECT * FROM t, c")).isEqualTo("1|1");
        }
    }

    @Test
    void migrationThatSucceedsOnlyAtLevelFourStillReplays() throws Exception {
        Sqlite second = FIRST.migration(1, connection -> {
            connection.setAutoCommit(false);
            connection.createStatement().executeUpdate(ADD);
            connection.close();
        });
        try (TestStore db = new TestStore(dir, second).atLevel(4).at(1)) {
            assertThat(db.query("SELECT count(m) FROM t")).isEqualTo("0");
            assertThat(db.query("SELECT checksum FROM pando_migrations WHERE version = 1"))
                    .isEqualTo("-1");
        }
    }

    @Test
    void checksumOfAMigrationInJavaFollowsItsStatementsAndSurvivesARestart() throws Exception {
        long deployed = checksumOfCode("a", ADD);

        assertThat(checksumOfCode("a", "SELECT 'never runs'")).isEqualTo(deployed);
        assertThat(checksumOfCode("b", "SELECT 1; alter table t add column m; update t set m = n*2"))
                .isEqualTo(deployed);
        assertThat(checksumOfCode("c", ADD + "; DELETE FROM c")).isNotEqualTo(deployed);
        assertThat(checksumOfCode("d", ADD.replace("m;", "m DEFAULT 1;")))
                .isNotEqualTo(checksumOfCode("e", ADD.replace("m;", "m DEFAULT 2;")));
    }

    @Test
    void checksumOfAMigrationInJavaCoversTheValuesAndOperatorsOfConstantSql() throws Exception {
        List<Long> checksums = List.of(
                checksumOfCode("a", "DELETE FROM t WHERE id < 1 OR n = 'a'"),
                checksumOfCode("b", "DELETE FROM t WHERE id < 20 OR n = 'a'"),
                checksumOfCode("c", "DELETE FROM t WHERE id > 1 OR n = 'a'"),
                checksumOfCode("d", "DELETE FROM t WHERE id < 1 OR n = 'b'"));

        assertThat(checksums).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a1 SET id = 1, n = 5",
                "a27 SET n = 5, id = 1",
                "a1 SET n = -7, id = 1",
                "a1 SET n = NULL, id = 1"
            })
    void checksumOfGeneratedSqlIgnoresWhatMayDifferBetweenRuns(String rest) throws Exception {
        String update = "UPDATE t AS ";

        assertThat(checksumOfCode("a", update + rest)).isEqualTo(checksumOfCode("b", update + "a1 SET n = 5, id = 1"));
    }

    private long checksumOfCode(String directory, String sql) throws Exception {
        Sqlite second =
                FIRST.migration(1, connection -> connection.createStatement().executeUpdate(sql));
        try (TestStore db = new TestStore(dir.resolve(directory), second).at(1).at(2)) {
            return db.store.migrationChecksum().orElseThrow();
        }
    }

    @Test
    void editedOrLateMigrationIsRejectedButReformattingIsNot() throws Exception {
        int checksum;
        try (TestStore db = new TestStore(dir, FIRST)) {
            checksum = db.at(1).store.schemaChecksum();
        }
        Sqlite reformatted =
                Sqlite.schema("-- tables\r\n" + SCHEMA.replace(" ", "\r\n  ").toLowerCase(Locale.ROOT) + ";");
        try (TestStore db = new TestStore(dir, reformatted)) {
            assertThat(db.store.schemaChecksum()).isEqualTo(checksum);
        }

        assertThatThrownBy(() -> new TestStore(dir, Sqlite.schema(SCHEMA + "; " + ADD)))
                .hasMessageContaining("The schema was changed");
        assertThatThrownBy(() -> new TestStore(dir, FIRST.migration(1, ADD))).hasMessageContaining("add migration 2");
    }

    @Test
    void mistakeInAMigrationFailsBeforeItsVersionIsActive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FIRST.migration(1, ADD).migration(1, ADD));
        assertThatIllegalArgumentException().isThrownBy(() -> FIRST.migration(1, "BEGIN; " + ADD + "; ROLLBACK"));
        assertThatIllegalArgumentException().isThrownBy(() -> FIRST.migration(1, "BEGIN " + ADD));
        assertThatThrownBy(() -> new TestStore(dir, FIRST.migration(1, "ALTER TABLE typo ADD m")))
                .hasMessageContainingAll("Migration 1", "no such table");
    }

    @Test
    void commandCanReadTheVersionAndItsErrorNamesAPendingMigration() throws Exception {
        try (TestStore db = new TestStore(dir, FIRST.migration(1, ADD)).at(0)) {
            assertThat(db.update(Sqlite::version)).isZero();
            assertThatThrownBy(() -> db.command("SELECT m FROM t")).hasMessageContaining("Migration 1 has not run");
            assertThatThrownBy(() -> db.command("DELETE FROM pando_migrations"))
                    .hasMessageContaining("belongs to Pando");
            assertThat(db.at(1).update(Sqlite::version)).isEqualTo(1);
        }
    }

    @Test
    void importedDatabaseMustHaveTheDeclaredColumns() throws Exception {
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve("data.db"))) {
            TestStore.rows(plain, "CREATE TABLE t (id, other)", "CREATE TABLE C (T)");
        }

        assertThatThrownBy(() -> new TestStore(dir, FIRST)).hasMessageContaining("lacks the columns [t.n]");
    }
}
