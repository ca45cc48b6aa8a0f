package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One call of a transaction, which can run on a snapshot or a draft, and again on a later state. */
interface Step<T> {
    /** Returns what the application learns: a value that {@link Outcome} can digest. */
    T run(StatementPool pool, Backend backend) throws SQLException;

    /** Returns a step that reads the whole result of a statement. */
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    static Step<Backend.Result> reading(String sql, List<@Nullable Object> values, long maxRows) {
        return (pool, backend) -> {
            Compiled statement = backend.compile(pool, sql);
            try {
                return backend.read(() -> new Backend.Result(statement.readAll(values, maxRows), 0));
            } finally {
                pool.release(statement);
            }
        };
    }

    static Step<Compiled.Shape> describing(String sql) {
        return (pool, backend) -> {
            Compiled statement = backend.compile(pool, sql);
            try {
                return statement.shape();
            } finally {
                pool.release(statement);
            }
        };
    }

    /** @param onRollback runs if the statement fails, and demands the rollback of its transaction */
    @SuppressWarnings("NullAway") // javac 17 hides the annotations of type arguments in another module
    static Step<Written> writing(String sql, List<@Nullable Object> values, Runnable onRollback) {
        return (pool, backend) -> {
            Compiled statement = backend.compile(pool, sql);
            try {
                Backend.Result result = backend.write(statement, values, onRollback);
                return new Written(result, backend.changedRows(), backend.lastRowId());
            } finally {
                pool.release(statement);
            }
        };
    }

    /** The result of a write, and the connection's counters after it. */
    record Written(Backend.Result result, long changedRows, long lastRowId) {}
}
