package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import dev.pando.CommandRejectedException;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.sql.SqlRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An error in the data fails only its command, through every JDBC route. */
@Tag("extended")
final class ConstraintsTest {
    private static final Sqlite DATABASE = Sqlite.schema("""
            CREATE TABLE t (id INTEGER PRIMARY KEY, n INT NOT NULL UNIQUE CHECK (n > 0)) STRICT;
            CREATE TABLE child (now REFERENCES t, later REFERENCES t DEFERRABLE INITIALLY DEFERRED);
            CREATE TRIGGER keep BEFORE DELETE ON t BEGIN SELECT RAISE(ROLLBACK, 'kept'); END;
            INSERT INTO t VALUES (1, 1);
            """);
    private static final String VALID = "INSERT INTO t VALUES (2, 2)";
    private static final String DUPLICATE = "INSERT INTO t VALUES (1, 3)";
    private static final List<String> VIOLATIONS = List.of(
            DUPLICATE,
            "INSERT OR FAIL INTO t VALUES (3, 3), (4, 1)",
            "INSERT OR ROLLBACK INTO t VALUES (3, NULL)",
            "INSERT INTO t VALUES (3, 0)",
            "INSERT INTO t VALUES (3, 'text')",
            "INSERT INTO t VALUES ('text', 3)",
            "INSERT INTO child (now) VALUES (1), (9)",
            "INSERT INTO child (later) VALUES (9)",
            "INSERT INTO t VALUES (3, json('{'))",
            "INSERT INTO t VALUES (3, unixepoch())",
            "DELETE FROM t");

    @TempDir
    Path dir;

    private TestStore db;

    @BeforeEach
    void open() throws IOException {
        db = new TestStore(dir, DATABASE).at(0);
    }

    @AfterEach
    void close() {
        db.close();
    }

    interface Route {
        void run(Connection connection, String sql) throws SQLException;
    }

    private static Statement batch(Connection connection, String... statements) throws SQLException {
        Statement batch = connection.createStatement();
        for (String sql : statements) {
            batch.addBatch(sql);
        }
        return batch;
    }

    private static Statement preparedBatch(Connection connection, String sql) throws SQLException {
        PreparedStatement batch = connection.prepareStatement(sql);
        batch.addBatch();
        return batch;
    }

    static List<Named<Route>> routes() {
        return List.of(
                named("execute", (c, sql) -> c.createStatement().execute(sql)),
                named("large update", (c, sql) -> c.createStatement().executeLargeUpdate(sql)),
                named("prepared", (c, sql) -> c.prepareStatement(sql).executeUpdate()),
                named("batch", (c, sql) -> batch(c, "CREATE TABLE u (a)", sql).executeBatch()),
                named("large batch", (c, sql) -> batch(c, sql).executeLargeBatch()),
                named("prepared batch", (c, sql) -> preparedBatch(c, sql).executeBatch()),
                named("large prepared batch", (c, sql) -> preparedBatch(c, sql).executeLargeBatch()),
                named("RETURNING", (c, sql) -> rows(c, sql + " RETURNING *")),
                named(
                        "unread RETURNING",
                        (c, sql) -> c.prepareStatement(sql + " RETURNING *").execute()),
                named("only the cause", (c, sql) -> {
                    try (Statement batch = batch(c, sql)) {
                        batch.executeBatch();
                    } catch (BatchUpdateException e) {
                        throw new IllegalStateException(e.getCause());
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("routes")
    void violationRejectsItsCommand(Route route) throws Exception {
        for (String sql : VIOLATIONS) {
            assertThatThrownBy(
                            () -> db.run(c -> {
                                rows(c, VALID);
                                route.run(c, sql);
                            }),
                            "%s",
                            sql)
                    .isInstanceOf(CommandRejectedException.class);
            assertThat(db.command("SELECT * FROM t")).isEqualTo("1|1");
        }
    }

    @ParameterizedTest
    @MethodSource("routes")
    void fullDiskFailsTheMemberInEachEditionEvenIfTheHandlerCatchesIt(Route route) {
        db.close(); // an open store keeps its file read-only for other writers
        try (Links links = new Links(db)) {
            Writer writer = new Writer(links, dir.resolve(DatabaseFiles.DATA));
            writer.link.set("max_page_count = 1");
            for (Edition edition : Edition.values()) {
                Session session = writer.newSession(SqlRules.COMMAND, edition);
                String sql = "INSERT INTO child (later) VALUES (zeroblob(99999))";

                assertThatThrownBy(() -> writer.update(
                                session, SplittableRandom::new, c -> catchThrowable(() -> route.run(c, sql))))
                        .isInstanceOf(UncheckedIOException.class)
                        .hasMessageContaining("full");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void caughtBatchKeepsItsEarlierStatements(int level) throws Exception {
        db.atLevel(level).update(c -> catchThrowable(batch(c, VALID, DUPLICATE)::executeBatch));

        assertThat(db.query("SELECT count(*) FROM t")).isEqualTo("2");
    }

    @Test
    void violationInABatchIsNoRejectionAtLevelFour() {
        assertThatThrownBy(() -> db.atLevel(4).update(c -> batch(c, DUPLICATE).executeBatch()))
                .isInstanceOf(BatchUpdateException.class);
    }

    @Test
    void batchThatDoesNotCompileIsNoRejection() {
        assertThatThrownBy(() ->
                        db.update(c -> batch(c, VALID, "DELETE FROM missing").executeBatch()))
                .isInstanceOf(BatchUpdateException.class);
    }
}
