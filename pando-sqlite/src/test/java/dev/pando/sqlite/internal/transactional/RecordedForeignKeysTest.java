package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Sqlite#withoutForeignKeys}. */
@Tag("extended")
class RecordedForeignKeysTest {
    private static final Sqlite ENFORCING = Sqlite.schema("""
            CREATE TABLE p (id INTEGER PRIMARY KEY);
            CREATE TABLE c (p REFERENCES p ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED);
            CREATE TABLE broken (v REFERENCES missing);
            INSERT INTO p VALUES (1), (2), (3);
            INSERT INTO c VALUES (1), (2), (3)""");
    private static final Sqlite LENIENT = ENFORCING.withoutForeignKeys();

    @TempDir
    Path dir;

    @Test
    void commandsAndMigrationsNeitherCheckNorCascade() throws Exception {
        Sqlite database = LENIENT.migration(1, "DELETE FROM p WHERE id = 1; INSERT INTO c VALUES (8)");
        try (MigratingStore store = new MigratingStore(dir, database)) {
            assertThat(store.query("SELECT * FROM c")).as("the preview").isEqualTo("1 2 3 8");
            store.migrate()
                    .command("REPLACE INTO p VALUES (2)", "INSERT INTO c VALUES (9)", "INSERT INTO broken VALUES (1)");
            assertThat(store.query("SELECT * FROM c")).isEqualTo("1 2 3 8 9");
        }
    }

    @Test
    void aReplayUsesTheSettingOfTheLeaderAtThatTime() throws Exception {
        try (MigratingStore enforcing = new MigratingStore(dir.resolve("a"), ENFORCING).migrate();
                MigratingStore lenient = new MigratingStore(dir.resolve("b"), LENIENT);
                MigratingStore inOneBatch = new MigratingStore(dir.resolve("c"), LENIENT)) {
            enforcing.command("DELETE FROM p WHERE id = 1");
            enforcing.log.forEach(lenient::apply);
            lenient.command("DELETE FROM p WHERE id = 2");
            enforcing.apply(lenient.log.get(2));
            enforcing.command("DELETE FROM p WHERE id = 3");
            lenient.apply(enforcing.log.get(3));
            enforcing.log.forEach(changes -> inOneBatch.store.apply(changes, 0));
            inOneBatch.store.endBatch();
            assertThat(List.of(enforcing, lenient, inOneBatch))
                    .map(store -> store.query("SELECT * FROM c"))
                    .containsOnly("2");
        }
    }

    @Test
    void onStoreRejectsTheSetting() {
        assertThatThrownBy(() -> new TestStore(dir, LENIENT)).hasMessageContaining("needs Service.transactional()");
    }
}
