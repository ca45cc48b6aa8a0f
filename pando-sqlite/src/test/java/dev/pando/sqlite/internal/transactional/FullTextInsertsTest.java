package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests inserts into a full-text table, which share one flush and have no savepoints. */
@Tag("extended")
final class FullTextInsertsTest {
    private static final String INSERT = "INSERT INTO docs (rowid, body) VALUES (?, 'a tree'), (?, 'a leaf')";

    @TempDir
    Path dir;

    private static void insert(Connection db, int... firstIds) throws SQLException {
        PreparedStatement insert = db.prepareStatement(INSERT);
        for (int id : firstIds) {
            insert.setInt(1, id);
            insert.setInt(2, id + 1);
            insert.addBatch();
        }
        insert.executeBatch();
    }

    @ParameterizedTest
    @CsvSource({"fts5, false", "fts5, true", "fts4, false", "fts4, true"})
    void failedInsertChangesNothingAndKeepsTheEarlierOnes(String module, boolean hasSavepoint) throws Exception {
        try (MigratingStore leader = open("a", module).migrate();
                MigratingStore follower = open("b", module)) {
            byte[] changes = leader.store.evaluate(leader, db -> {
                insert(db, 1);
                db.setAutoCommit(!hasSavepoint);
                assertThatThrownBy(() -> insert(db, 3, 11, 10)).isInstanceOf(SQLException.class);
                assertThatThrownBy(() -> insert(db, 20, 19)).isInstanceOf(SQLException.class);
                insert(db, 30);
                assertThat(TestStore.rows(db, "SELECT last_insert_rowid()")).isEqualTo("31");
                db.setAutoCommit(true);
            });
            leader.store.rollBack();
            leader.apply(changes);
            leader.log.forEach(follower::apply);

            assertThat(follower.query("SELECT rowid FROM docs WHERE docs MATCH 'tree'"))
                    .isEqualTo("1 3 11 20 30");
            follower.command("INSERT INTO docs (docs) VALUES ('integrity-check')");
        }
    }

    @Test
    void aSeriesOfInsertsWritesOneSegment() throws Exception {
        try (MigratingStore db = open("a", "fts5").migrate()) {
            db.command(Collections.nCopies(3, "INSERT INTO docs VALUES ('x')").toArray(String[]::new));

            assertThat(db.query("SELECT count(DISTINCT segid) FROM docs_idx")).isEqualTo("1");
        }
    }

    @Test
    void failedInsertUnderAnOpenResultKeepsAnEarlierDrop() throws Exception {
        try (MigratingStore db = open("a", "fts5").migrate()) {
            db.command("CREATE TABLE t (v)");
            db.store.evaluate(db, connection -> {
                TestStore.rows(connection, "DROP TABLE t");
                insert(connection, 1);
                connection.createStatement().executeQuery("SELECT name FROM sqlite_schema");
                assertThatThrownBy(() -> insert(connection, 1)).isInstanceOf(SQLException.class);
            });
            db.store.rollBack();
        }
    }

    @Test
    void secureDeleteIsRejectedOnlyForAnIndexWithoutDetail() throws Exception {
        try (MigratingStore db = open("a", "fts5").migrate()) {
            db.command("CREATE VIRTUAL TABLE bare USING fts5(body, detail = 'none')");
            db.command("INSERT INTO docs (docs, rank) VALUES ('secure-delete', 1)");

            assertThatThrownBy(() -> db.command("INSERT INTO bare (bare, rank) VALUES ('secure-delete', 1)"))
                    .hasMessageContaining("secure-delete must be off");
        }
    }

    private MigratingStore open(String name, String module) throws IOException {
        return new MigratingStore(
                dir.resolve(name), Sqlite.schema("CREATE VIRTUAL TABLE docs USING " + module + "(body)"));
    }
}
