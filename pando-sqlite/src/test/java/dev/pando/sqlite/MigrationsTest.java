package dev.pando.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MigrationsTest {
    private static final String SCHEMA =
            "CREATE TABLE t (id INTEGER PRIMARY KEY, n); CREATE TABLE c (t REFERENCES t ON DELETE CASCADE)";
    private static final Sqlite FIRST = Sqlite.schema(SCHEMA);
    private static final String ADD = "ALTER TABLE t ADD COLUMN m; UPDATE t SET m = n * 2";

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
        Sqlite rebuilt = FIRST.migration(
                        1,
                        "CREATE TABLE u (id INTEGER PRIMARY KEY); INSERT INTO u SELECT id FROM t;"
                                + " DROP TABLE t; ALTER TABLE u RENAME TO t")
                .migration(2, "DELETE FROM t");
        try (TestStore db = new TestStore(dir, rebuilt)) {
            db.at(0).command("INSERT INTO t VALUES (1, 5)", "INSERT INTO c VALUES (1)");

            assertThat(db.at(1).query("SELECT * FROM c")).isEqualTo("1");
            assertThatThrownBy(() -> db.command("INSERT INTO c VALUES (9)")).hasMessageContaining("FOREIGN KEY");
            assertThatIllegalStateException().isThrownBy(() -> db.at(2)).withMessageContaining("Migration 2 failed");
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
        assertThatIllegalArgumentException().isThrownBy(() -> FIRST.migration(1, "BEGIN; " + ADD + "; COMMIT"));
        assertThatThrownBy(() -> new TestStore(dir, FIRST.migration(1, "ALTER TABLE typo ADD m")))
                .hasMessageContainingAll("Migration 1", "no such table");
    }

    @Test
    void commandCanReadTheVersionAndIsToldOfAPendingMigration() throws Exception {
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
