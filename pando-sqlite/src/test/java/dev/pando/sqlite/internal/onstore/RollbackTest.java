package dev.pando.sqlite.internal.onstore;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import dev.pando.CommandRejectedException;
import dev.pando.sqlite.Sqlite;
import dev.pando.sqlite.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that a handler has rolled back never commits, from protocol level 5 on. */
@Tag("extended")
final class RollbackTest {
    private static final Sqlite DATABASE = Sqlite.schema("""
            CREATE TABLE t (n UNIQUE);
            CREATE TRIGGER positive BEFORE INSERT ON t WHEN new.n < 0 BEGIN SELECT RAISE(ROLLBACK, 'negative'); END;
            """);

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

    private static void insert(Connection connection, int n) throws SQLException {
        rows(connection, "INSERT INTO t VALUES (" + n + ")");
    }

    private String stored() throws Exception {
        return db.query("SELECT n FROM t ORDER BY n");
    }

    static List<Named<TestStore.Action>> rollbacks() {
        return List.of(
                named("rollback", Connection::rollback),
                named("abort", c -> c.abort(Runnable::run)),
                named("unwrap", c -> c.unwrap(Connection.class).rollback()),
                named("metadata", c -> c.getMetaData().getConnection().rollback()),
                named(
                        "result",
                        c -> c.createStatement()
                                .executeQuery("SELECT * FROM t")
                                .getStatement()
                                .getConnection()
                                .rollback()),
                named("execute", c -> rows(c, "/* undo */ rollback transaction;")),
                named("executeUpdate", c -> c.createStatement().executeUpdate("ROLLBACK")),
                named("prepared", c -> c.prepareStatement("ROLLBACK").executeUpdate()),
                named("utility method", c -> {
                    if (!c.getAutoCommit()) {
                        c.rollback();
                    }
                }));
    }

    static List<Named<TestStore.Action>> rejectingRollbacks() {
        return List.of(
                named("script", c -> c.createStatement().executeUpdate("SELECT 1; ROLLBACK")),
                named("batch", c -> c.createStatement().addBatch("ROLLBACK")),
                named("unknown savepoint", c -> rows(c, "ROLLBACK TO missing")),
                named("null savepoint", c -> c.rollback(null)),
                named("released savepoint", c -> {
                    Savepoint savepoint = c.setSavepoint();
                    c.releaseSavepoint(savepoint);
                    c.rollback(savepoint);
                }),
                named("released mark", c -> rows(c, "SAVEPOINT s", "COMMIT", "RELEASE s", "ROLLBACK")),
                named("close", Connection::close));
    }

    @ParameterizedTest
    @MethodSource("rollbacks")
    void rollbackReturnsToTheStartOrTheLastBeginOrCommit(TestStore.Action rollback) throws Exception {
        db.run(c -> {
            insert(c, 1);
            rollback.run(c);
            insert(c, 2);
            assertThatThrownBy(() -> insert(c, 2)).hasMessageContaining("UNIQUE");
            c.setAutoCommit(false);
            insert(c, 3);
            rollback.run(c);
            insert(c, 4);
            c.commit();
            insert(c, 5);
            c.setAutoCommit(false);
            rollback.run(c);
            insert(c, 6);
        });

        assertThat(stored()).isEqualTo("2 4 6");
    }

    private void insertAndIgnoreErrorOf(TestStore.Action rollback) throws Exception {
        db.update(c -> {
            c.setAutoCommit(false);
            insert(c, 1);
            return catchThrowable(() -> rollback.run(c));
        });
    }

    @ParameterizedTest
    @MethodSource("rejectingRollbacks")
    void rollbackThatCannotBeDoneRejectsTheCommand(TestStore.Action rollback) throws Exception {
        assertThatThrownBy(() -> insertAndIgnoreErrorOf(rollback)).isInstanceOf(CommandRejectedException.class);
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource({"rollbacks", "rejectingRollbacks"})
    void ignoredRollbackStillCommitsAtLevelFour(TestStore.Action rollback) throws Exception {
        db.atLevel(4);

        insertAndIgnoreErrorOf(rollback);

        assertThat(stored()).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "/* */ End", "SELECT 1; -- x\n ROLLBACK", "\uFEFFBEGIN"})
    void beginOrEndIsRejectedAtLevelFour(String sql) {
        assertThatThrownBy(() -> db.atLevel(4).command(sql))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("Pando runs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT OR ROLLBACK INTO t VALUES (1)", "INSERT INTO t VALUES (-1)"})
    void rollbackBySqliteRejectsTheCommandWhateverFollows(String sql) throws Exception {
        assertThatThrownBy(() -> db.update(c -> {
                    c.rollback();
                    insert(c, 1);
                    c.commit();
                    Statement batch = c.createStatement();
                    batch.addBatch(sql);
                    return List.of(
                            catchThrowable(batch::executeBatch),
                            catchThrowable(c::rollback),
                            catchThrowable(() -> insert(c, 2)),
                            catchThrowable(c::commit));
                }))
                .isInstanceOf(CommandRejectedException.class);
        assertThat(stored()).isEmpty();
    }

    @Test
    void failedCommandAlsoUndoesWhatItsHandlerCommitted() throws Exception {
        assertThatThrownBy(() -> db.command("BEGIN", "INSERT INTO t VALUES (1)", "COMMIT", "INSERT INTO t VALUES (1)"))
                .isInstanceOf(CommandRejectedException.class);
        assertThat(stored()).isEmpty();
    }

    @Test
    void preparedRollbackActsOnlyWhenItRuns() throws Exception {
        db.run(c -> {
            insert(c, 1);
            PreparedStatement rollback = c.prepareStatement("ROLLBACK");
            rows(c, "BEGIN IMMEDIATE", "INSERT INTO t VALUES (2)");
            rollback.execute();
            rows(c, "INSERT INTO t VALUES (3)", "BEGIN", "DROP TABLE t");
            rollback.execute();
        });

        assertThat(stored()).isEqualTo("1 3");
    }

    @Test
    void rollbackAfterAFailedInnerTransactionReturnsToTheLastCommit() throws Exception {
        db.run(c -> {
            rows(c, "INSERT INTO t VALUES (1)", "COMMIT", "INSERT INTO t VALUES (2)");
            c.setAutoCommit(false);
            insert(c, 3);
            c.rollback();
            c.setAutoCommit(true);
            assertThat(rows(c, "SELECT n FROM t")).isEqualTo("1 2");
            c.rollback();
            rows(c, "BEGIN", "ROLLBACK", "BEGIN", "INSERT INTO t VALUES (4)", "COMMIT");
        });

        assertThat(stored()).isEqualTo("1 4");
    }

    @Test
    void savepointOutlastsCommits() throws Exception {
        db.command(
                "INSERT INTO t VALUES (1)",
                "COMMIT",
                "SAVEPOINT s",
                "DELETE FROM t",
                "COMMIT",
                "ROLLBACK TO s",
                "COMMIT");

        assertThat(stored()).isEqualTo("1");
    }

    @Test
    void closeIsHarmlessUnlessItAbandonsATransaction() throws Exception {
        db.run(c -> {
            insert(c, 1);
            c.close();
            c.setAutoCommit(false);
            insert(c, 2);
            c.close();
            c.commit();
            rows(c, "SELECT * FROM t");
            c.close();
        });
        assertThatThrownBy(() -> db.run(c -> {
                    c.setAutoCommit(false);
                    insert(c, 3);
                    c.close();
                    c.setAutoCommit(false);
                    c.commit();
                }))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("before close()");

        assertThat(stored()).isEqualTo("1 2");
    }

    @Test
    void openReturningBlocksNoCommitOrSavepointAndNeverRunsTwice() throws Exception {
        db.run(c -> {
            PreparedStatement insert = c.prepareStatement("INSERT INTO t SELECT count(*) FROM t RETURNING n");
            ResultSet first = insert.executeQuery();
            first.next();
            c.commit();
            assertThatThrownBy(first::next).hasMessageContaining("RETURNING");
            assertThat(insert.executeQuery().getInt(1)).isEqualTo(1);
            c.setSavepoint();
            insert.execute();
            c.rollback();
        });

        assertThat(stored()).isEqualTo("0");
    }

    @Test
    void queryKeepsItsStateAcrossItsOwnTransactions() throws Exception {
        try (var read =
                db.store.beginRead(c -> rows(c, "ROLLBACK", "BEGIN", "COMMIT", "ROLLBACK", "SELECT * FROM t"))) {
            db.run(c -> insert(c, 1));

            assertThat(read.run()).isEmpty();
        }
    }

    @Test
    void keptConnectionCannotRollBackALaterCommand() throws Exception {
        Connection kept = db.update(c -> c);

        insertAndIgnoreErrorOf(c -> kept.rollback());

        assertThat(stored()).isEqualTo("1");
    }

    private static void insertOrRollBack(Connection connection, int n) throws SQLException {
        try {
            insert(connection, n);
            insert(connection, 0); // succeeds only once
            connection.commit();
        } catch (SQLException e) {
            connection.rollback();
        }
    }

    private static void restoringAutoCommit(Connection connection, TestStore.Action work) throws Exception {
        boolean saved = connection.getAutoCommit();
        connection.setAutoCommit(false);
        work.run(connection);
        connection.setAutoCommit(saved);
    }

    @Test
    void codeThatRestoresAutoCommitRollsBackOnlyItsOwnWork() throws Exception {
        db.run(c -> {
            for (int n : List.of(1, 3, 5)) {
                insert(c, n);
                restoringAutoCommit(c, dao -> insertOrRollBack(dao, n + 1));
            }
        });

        assertThat(stored()).isEqualTo("0 1 2 3 5");
    }

    static List<Named<TestStore.Action>> unclearRollbacks() {
        TestStore.Action joining = c -> {
            insert(c, 2);
            assertThat(c.getAutoCommit()).isFalse();
            insertOrRollBack(c, 2);
        };
        return List.of(
                named("no begin", joining),
                named("no restore", c -> {
                    assertThat(c.getAutoCommit()).isFalse();
                    c.setAutoCommit(false);
                    c.commit();
                    joining.run(c);
                }),
                named(
                        "nested",
                        c -> restoringAutoCommit(c, outer -> {
                            restoringAutoCommit(c, Connection::commit);
                            insert(c, 2);
                            restoringAutoCommit(c, dao -> insertOrRollBack(dao, 2));
                        })),
                named("restore or begin", c -> {
                    restoringAutoCommit(c, Connection::commit);
                    insert(c, 2);
                    c.setAutoCommit(false);
                    insertOrRollBack(c, 2);
                }));
    }

    @ParameterizedTest
    @MethodSource("unclearRollbacks")
    void rollbackWithAnUnclearStartRejectsTheCommand(TestStore.Action handler) throws Exception {
        assertThatThrownBy(() -> db.run(handler))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("getAutoCommit()");
        assertThat(stored()).isEmpty();
    }

    @Test
    void commitMakesTheStartOfARollbackClear() throws Exception {
        db.run(c -> {
            insert(c, 1);
            c.commit();
            assertThat(c.getAutoCommit()).isFalse();
            insertOrRollBack(c, 1);
        });

        assertThat(stored()).isEqualTo("1");
    }
}
