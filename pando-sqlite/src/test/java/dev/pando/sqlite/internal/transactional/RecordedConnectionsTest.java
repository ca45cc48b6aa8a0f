package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.service.store.EffectStore;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.sqlite.SQLiteConnection;

/** The JDBC objects of a transactional handler. {@link RandomJdbcTest} compares their ordinary use with the driver. */
@Tag("extended")
class RecordedConnectionsTest extends RecordedFixture {
    private static Connection begin() throws SQLException {
        Connection connection = HandlerScope.current().open();
        connection.setAutoCommit(false);
        return connection;
    }

    @Test
    void closingRollsBackOnlyThatConnection() throws Exception {
        pair.evaluate(db -> {
            rows(db, "BEGIN", insert(1));
            Connection inner = begin();
            Statement statement = inner.createStatement();
            statement.execute(insert(2));
            inner.close();
            assertThat(statement.isClosed()).isTrue();
            fails(inner, insert(3), "closed");
            rows(db, "COMMIT", "BEGIN", insert(4));
            db.close();
            rows(db, insert(5));
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1 5");
    }

    @Test
    void aTransactionEnclosesOnlyWhatFollowsItsFirstWrite() throws Exception {
        pair.evaluate(db -> {
            Connection outer = begin();
            rows(db, insert(1));
            rows(outer, insert(2));
            rows(db, insert(3));
            outer.rollback();
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1");
    }

    @Test
    void overlappingTransactionsNeverCommitInPart() throws Exception {
        pair.evaluate(db -> {
            Connection first = begin();
            Connection second = begin();
            rows(first, insert(1));
            rows(second, insert(2));
            fails(first, insert(3), "locked");
            first.commit();
            rows(first, insert(4));
            second.rollback();
            fails(first, insert(5), "undone");
            assertThatThrownBy(first::commit).hasMessageContaining("undone");
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1");
    }

    @Test
    void returningWithUncommittedWritesFailsTheCall() throws Exception {
        assertThatThrownBy(() -> pair.evaluate(insert(1), "BEGIN", insert(2))).hasMessageContaining("uncommitted");
        pair.evaluate("SAVEPOINT a", insert(3), "ROLLBACK TO a", insert(4));
        pair.evaluate(insert(5), "BEGIN");
        assertThat(pair.replicated(VALUES)).isEqualTo("4 5");
    }

    @Test
    void hintsAndTuningAreHarmless() throws Exception {
        pair.evaluate(db -> {
            db.setReadOnly(true);
            db.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            Statement statement = db.createStatement();
            statement.setQueryTimeout(1);
            statement.cancel();
            statement.executeUpdate(
                    "PRAGMA busy_timeout=5; PRAGMA synchronous=FULL; PRAGMA cache_size(-9); PRAGMA optimize;"
                            + " PRAGMA wal_checkpoint(FULL); PRAGMA locking_mode='EXCLUSIVE'; VACUUM");
            assertThat(rows(db, "PRAGMA journal_mode = DELETE")).isEqualTo("wal");
            assertThat(rows(db, "PRAGMA foreign_keys = OFF", "PRAGMA foreign_keys"))
                    .isEqualTo("1");
            fails(db, "PRAGMA case_sensitive_like = ON", "case_sensitive_like is not supported");
            fails(db, "PRAGMA foreign_keys = ON " + insert(2), "syntax error");
            rows(db, insert("'a' LIKE 'A'"));
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1");
    }

    @Test
    void noCallReturnsAnObjectOfTheDriver() throws Exception {
        pair.evaluate(db -> {
            PreparedStatement statement = db.prepareStatement("SELECT ?");
            ResultSet result = statement.executeQuery();
            ResultSet tables = db.getMetaData().getTables(null, null, "t", null);
            assertThat(List.of(
                            db.unwrap(Connection.class),
                            result.getStatement().getConnection(),
                            db.getMetaData().getConnection(),
                            statement.getGeneratedKeys().getStatement().getConnection()))
                    .containsOnly(db);
            assertThat(List.of(
                            statement.getMetaData(),
                            statement.getParameterMetaData(),
                            result.getMetaData(),
                            tables.getMetaData()))
                    .noneMatch(view -> view instanceof Statement || view instanceof ResultSet);
            assertThat(tables.getStatement()).isNull();
            assertThatThrownBy(() -> db.unwrap(SQLiteConnection.class)).hasMessageContaining("plain JDBC");
        });
    }

    @Test
    void otherThreadsAndLaterHandlersCannotUseAStatement() throws Exception {
        AtomicReference<PreparedStatement> kept = new AtomicReference<>();
        pair.evaluate(db -> {
            kept.set(db.prepareStatement(insert(1)));
            Throwable thrown = CompletableFuture.supplyAsync(
                            () -> catchThrowable(kept.get()::execute), task -> new Thread(task).start())
                    .join();
            assertThat(thrown).hasMessageContaining("own thread");
        });
        pair.evaluate(db -> assertThatThrownBy(kept.get()::execute).hasMessageContaining("has returned"));
        kept.get().close();
        assertThat(pair.replicated(VALUES)).isEmpty();
    }

    @Test
    void resultsThatAreLeftOpenLockNothing() throws Exception {
        pair.evaluate(db -> {
            rows(db, insert(1), insert(2), "CREATE TABLE u (v)");
            db.createStatement().executeQuery(VALUES);
            db.getMetaData().getTables(null, null, "%", null);
        });
        pair.evaluate("DROP TABLE u");
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2");
    }

    @Test
    void aCaughtConflictAfterDdlLeavesResultsOpen() throws Exception {
        pair.evaluate(db -> {
            rows(db, insert(1), insert(2), "ALTER TABLE t ADD w");
            ResultSet open = db.createStatement().executeQuery(VALUES);
            while (open.next()) {
                fails(db, insert(open.getInt(1)), "UNIQUE");
            }
        });
        assertThat(pair.replicated(VALUES)).isEqualTo("1 2");
    }

    @Test
    void aReusedStatementKeepsNothingOfItsLastUser() throws Exception {
        pair.evaluate(db -> {
            PreparedStatement first = db.prepareStatement("VALUES (?), (2)");
            first.setInt(1, 1);
            first.setMaxRows(1);
            first.closeOnCompletion();
            first.executeQuery().close();
            assertThat(first.isClosed()).isTrue();
            assertThat(rows(db, "VALUES (?), (2)")).isEqualTo("null 2");
        });
    }

    @Test
    void queriesMayUseTransactionsButCannotWrite() throws Exception {
        EffectStore.Lookup<Connection, String> query = db -> {
            try (Connection other = begin()) {
                fails(other, insert(2), "A query cannot change");
                other.rollback(other.setSavepoint());
                other.commit();
                return rows(other, "PRAGMA foreign_keys = ON", VALUES);
            }
        };
        pair.evaluate(insert(1));
        assertThat(pair.leader.inspect(pair.attempt, query)).isEqualTo("1");
        pair.replicate();
        assertThat(pair.leader.inspect(pair.attempt, query)).isEqualTo("1");
        assertThat(RecordedPair.read(pair.leader, query)).isEqualTo("1");
        assertThat(HandlerScope.current()).isNull();
    }
}
