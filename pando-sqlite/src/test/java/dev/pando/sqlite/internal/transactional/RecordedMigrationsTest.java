package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.Script;
import dev.pando.sqlite.internal.transactional.folder.ClassPathFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
final class RecordedMigrationsTest {
    private static final Sqlite FIRST = Sqlite.schema("""
            CREATE TABLE t (id INTEGER PRIMARY KEY, n);
            CREATE TABLE c (t REFERENCES t ON DELETE CASCADE);
            INSERT INTO t VALUES (1, 5), (2, 6);
            INSERT INTO c VALUES (1), (2);
            """);
    private static final String REBUILD = "CREATE TABLE u (id INTEGER PRIMARY KEY); INSERT INTO u SELECT id FROM t;"
            + " DROP TABLE t; ALTER TABLE u RENAME TO t";

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"dump, 1 41, 2|2", "vacuumed-dump, 1 41, 2|2", "schema, 1, 1|1", "vacuumed-schema, 1, 1|1"})
    void outputOfTheShellLoadsWithItsVirtualTables(String name, String ids, String counts) throws Exception {
        String sql = new String(ClassPathFolder.read("dumps", getClass()).get(name + ".sql"), UTF_8);
        try (MigratingStore db =
                new MigratingStore(dir, Sqlite.schema("\uFEFF" + sql.replace("\n", "\r\n"))).migrate()) {
            db.command("INSERT INTO notes (body) VALUES ('another tree')");

            assertThat(db.query("SELECT rowid FROM search('trees')")).isEqualTo(ids);
            assertThat(db.query("SELECT count(*), (SELECT count(*) FROM boxes) FROM old WHERE body MATCH 'tree'"))
                    .isEqualTo(counts);
            assertThat(db.query("SELECT * FROM pragma_integrity_check")).isEqualTo("ok");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PRAGMA defer_foreign_keys=ON; PRAGMA foreign_keys=OFF; REBUILD; PRAGMA foreign_key_check(\"t\"); PRAGMA foreign_keys=ON; PRAGMA defer_foreign_keys=OFF;",
                "PRAGMA foreign_keys=OFF;--> statement-breakpoint\nREBUILD; PRAGMA foreign_keys=ON; REBUILD",
                "PRAGMA foreign_keys=ON; REBUILD",
                "COMMIT; PRAGMA foreign_keys = 0; BEGIN; REBUILD; END; VACUUM; ANALYZE; BEGIN IMMEDIATE;",
                "PRAGMA journal_mode=WAL; PRAGMA encoding='UTF-8'; PRAGMA page_size=8192; PRAGMA integrity_check; SELECT 1",
                "CREATE TEMP TABLE x AS SELECT * FROM c; CREATE INDEX i ON x (t); DELETE FROM c; INSERT INTO c SELECT * FROM x",
                "CREATE TABLE broken (n REFERENCES t (n)); DELETE FROM sqlite_sequence",
                "PRAGMA foreign_keys = OFF; REPLACE INTO t VALUES (1, 9)"
            })
    void scriptKeepsChildRowsAndLeavesForeignKeysOn(String script) throws Exception {
        Sqlite second = FIRST.migration(1, "PRAGMA user_version = 7;" + script.replace("REBUILD", REBUILD));
        try (MigratingStore db = new MigratingStore(dir, second).migrate()) {
            assertThat(db.query("SELECT * FROM c, pragma_user_version")).isEqualTo("1|7 2|7");
            assertThatThrownBy(() -> db.command("INSERT INTO c VALUES (9)")).hasMessageContaining("FOREIGN KEY");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM t WHERE id = 1",
                "REPLACE INTO t VALUES (1, 9)",
                "PRAGMA foreign_keys = 'on'; REPLACE INTO t VALUES (1, 9)"
            })
    void deletionCascadesInAScriptThatReliesOnIt(String script) throws Exception {
        try (MigratingStore db = new MigratingStore(dir, FIRST.migration(1, script)).migrate()) {
            assertThat(db.query("SELECT * FROM c")).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {REBUILD, "PRAGMA foreign_keys = OFF; DELETE FROM t", "COMMIT; INSERT INTO c VALUES (9)"})
    void migrationThatViolatesAForeignKeyChangesNothing(String rest) throws Exception {
        try (MigratingStore db = new MigratingStore(dir, FIRST.migration(1, "DELETE FROM t WHERE id = 1;" + rest))) {
            assertThatThrownBy(db::migrate).hasMessageFindingMatch("(?i)Migration 1.*foreign key");
            db.command("INSERT INTO c VALUES (1)");

            assertThat(db.query("SELECT * FROM c")).isEqualTo("1 2 1");
        }
    }

    @Test
    void oldReleaseAppliesAndOpensTheMigrationsOfANewOne() throws Exception {
        Sqlite next = FIRST.migration(1, "UPDATE t SET n = CURRENT_TIMESTAMP || random()")
                .migration(2, "-- nothing");
        try (MigratingStore leader = new MigratingStore(dir.resolve("a"), next).migrate()) {
            try (MigratingStore old = new MigratingStore(dir.resolve("b"), FIRST)) {
                leader.log.forEach(old::apply);
            }
            try (MigratingStore old = new MigratingStore(dir.resolve("b"), FIRST)) {
                assertThat(old.store.migratedVersion()).isEqualTo(2);
                assertThat(old.query("SELECT n FROM t"))
                        .startsWith("2030-01-02 03:04:05")
                        .isEqualTo(leader.query("SELECT n FROM t"));
            }
        }
    }

    @Test
    void queryNeverSeesAHalfMigratedNewDatabase() throws Exception {
        Sqlite next = FIRST.migration(1, "ALTER TABLE t ADD m").migration(2, db -> rows(db, "UPDATE t SET m = 3"));
        for (int restart = 0; restart < 3; restart++) {
            try (MigratingStore db = new MigratingStore(dir, next)) {
                assertThat(db.query("SELECT m FROM t")).isEqualTo("3 3");
                db.step();
                assertThat(db.query("SELECT m FROM t")).isEqualTo("3 3");
            }
        }
    }

    @Test
    void restartedMemberServesTheTablesOfCommandsAlthoughNoMigrationHasSucceeded() throws Exception {
        NavigableMap<Integer, DeclaredMigration> declared = new TreeMap<>();
        declared.put(1, new DeclaredMigration("", connection -> rows(connection, "DELETE FROM missing")));
        RecordedStore.Provider failing =
                new RecordedStore.Provider(declared, OptionalInt.empty(), DatabaseOptions.DEFAULT, true);
        try (MigratingStore db = new MigratingStore(dir, failing)) {
            db.store.applyFailedMigration();
            db.command("CREATE TABLE t AS SELECT 7");
        }

        try (MigratingStore db = new MigratingStore(dir, failing)) {
            assertThat(db.store.holdsReads()).isFalse();
            assertThat(db.query("SELECT * FROM t")).isEqualTo("7");
        }
    }

    @Test
    void invalidSqlStopsTheStartButAMigrationThatNeedsRealDataDoesNot() throws Exception {
        Sqlite needsData = FIRST.migration(1, "INSERT INTO c SELECT * FROM made_by_a_command");
        assertThatThrownBy(() -> new MigratingStore(dir.resolve("a"), needsData.migration(2, "CREATE TABEL x (n)")))
                .hasMessageContainingAll("Migration 2 is invalid", "CREATE TABEL");
        assertThatThrownBy(() -> new MigratingStore(dir.resolve("b"), Sqlite.schema("CREATE INDEX i ON typo (n)")))
                .hasMessageContainingAll("The schema is invalid", "typo");

        try (MigratingStore db = new MigratingStore(dir.resolve("c"), needsData)) {
            db.step();
            db.command("CREATE TABLE made_by_a_command AS SELECT 2");
            assertThat(db.migrate().query("SELECT * FROM c")).isEqualTo("1 2 2");
        }
    }

    @Test
    void onStoreRejectsWhatItCannotRunBeforeItCreatesAFile() {
        assertThatThrownBy(() -> new TestStore(dir, FIRST.migration(1, "VACUUM")))
                .hasMessageContaining("VACUUM");
        assertThatThrownBy(() -> new TestStore(dir, Sqlite.migrations("db/notes")))
                .hasMessageContaining("transactional");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void importIsMigratedBeforeAnyQuery() throws Exception {
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + dir.resolve("data.db"))) {
            rows(plain, "CREATE TABLE t (n, m)", "INSERT INTO t VALUES (7, 1)");
        }
        try (MigratingStore db =
                new MigratingStore(dir, Sqlite.migrations("db/notes").importedAt("V2__add.sql"))) {
            assertThat(db.query("SELECT * FROM t")).isEqualTo("7|2");
        }
    }

    /** Fills the first row with three chunks of a letter, and appends the sum that the migration has read. */
    private static Sqlite large(String letter) {
        return FIRST.migration(1, db -> {
            String value = letter.repeat(150_000) + rows(db, "SELECT sum(n) FROM t");
            rows(db, "UPDATE t SET n = '" + value + "' WHERE id = 1");
        });
    }

    @Test
    void largeMigrationStartsAgainAfterACommand() throws Exception {
        try (MigratingStore db = new MigratingStore(dir, large("a"))) {
            db.step();
            db.step();
            db.command("UPDATE t SET n = 20");

            assertThat(db.migrate().query("SELECT ltrim(n, 'a') FROM t")).isEqualTo("40 20");
        }
    }

    @Test
    void chunksOfTwoLeadersAreNeverMixedAndSurviveARestart() throws Exception {
        try (MigratingStore a = new MigratingStore(dir.resolve("a"), large("a"))) {
            try (MigratingStore b = new MigratingStore(dir.resolve("b"), large("b"))) {
                b.apply(a.step());
                b.apply(a.step());
                a.apply(b.step());
                b.apply(a.step());
            }
            a.log.clear();
            try (MigratingStore b = new MigratingStore(dir.resolve("b"), large("b"))) {
                a.migrate().log.forEach(b::apply);
                assertThat(b.query("SELECT length(n), length(ltrim(n, 'a')) FROM t WHERE id = 1"))
                        .isEqualTo("150002|2");
            }
        }
    }

    /** Declares files as NAME=VALUE. Each inserts its value. */
    private MigratingStore openFolder(String files) throws IOException {
        NavigableMap<Integer, DeclaredMigration> declared = new TreeMap<>();
        for (String file : files.split(" ", -1)) {
            String[] parts = file.split("=", -1);
            Script script = new Script("CREATE TABLE IF NOT EXISTS t (n); INSERT INTO t VALUES ('" + parts[1] + "')");
            declared.put(declared.size() + 1, new DeclaredMigration(parts[0], script));
        }
        return new MigratingStore(
                dir, new RecordedStore.Provider(declared, OptionalInt.empty(), DatabaseOptions.DEFAULT, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1=a 3=edited 4=c", "1=a renamed=b 4=c"})
    void editedOrRenamedFileDoesNotRunAgain(String files) throws Exception {
        openFolder("1=a 3=b").migrate().close();
        try (MigratingStore db = openFolder(files).migrate()) {
            assertThat(db.query("SELECT * FROM t")).isEqualTo("a b c");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1=a 2=c 3=b", "1=a 3=c 4=b", "1=a 4=c", "3=b 4=c 5=d", "1=b 3=c 4=d"})
    void insertedOrRemovedFileRunsNothing(String files) throws Exception {
        openFolder("1=a 3=b").migrate().close();
        try (MigratingStore db = openFolder(files)) {
            assertThatThrownBy(db::migrate).hasMessageContaining("out of order");
            assertThat(db.query("SELECT * FROM t")).isEqualTo("a b");
        }
    }

    @Test
    void filesAreNumberedAroundAMigrationInJava() throws Exception {
        Sqlite folder = Sqlite.migrations("db/notes");
        Sqlite mixed = folder.migration(2, db -> rows(db, "INSERT INTO t VALUES (5)"));
        try (MigratingStore db = new MigratingStore(dir, mixed).migrate()) {
            assertThat(db.query("SELECT * FROM t")).isEqualTo("5|2");
            assertThat(db.store.inspect(db, Sqlite::version)).isEqualTo(4);
        }
        assertThatThrownBy(() -> folder.migration(11, "")).hasMessageContaining("version 4");
    }
}
