package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.Overflow;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call of a transaction, which can run on a snapshot or a draft, and again on a later state. */
interface Step<T> {
    /** Returns what the application learns: a value that {@link StepResult} can digest. */
    T run(StatementPool pool, Backend backend) throws SQLException;

    /** Returns this step for a run whose result is only compared, and so needs no {@link ResultFile}. */
    default Step<T> forComparison() {
        return this;
    }

    /** Estimates what keeping this step costs. */
    default long heapBytes() {
        return heapBytesOf("", List.of());
    }

    static long heapBytesOf(String sql, List<?> values) {
        long bytes = 200L + sql.length();
        for (Object value : values) {
            bytes += 24;
            if (value instanceof byte[] blob) {
                bytes += blob.length;
            } else if (value instanceof String text) {
                bytes += text.length();
            }
        }
        return bytes;
    }

    /** A step that runs a statement to its end. */
    record OfStatement<T>(String sql, long heapBytes, Overflow.Spill spill, Work<T> work) implements Step<T> {
        interface Work<T> {
            T run(Compiled statement, Backend backend) throws SQLException;
        }

        @Override
        public T run(StatementPool pool, Backend backend) throws SQLException {
            Compiled statement = backend.compile(pool, sql);
            try {
                statement.spillTo(spill);
                return work.run(statement, backend);
            } finally {
                statement.spillTo(null);
                pool.release(statement);
            }
        }

        @Override
        public Step<T> forComparison() {
            return new OfStatement<>(sql, heapBytes, ResultFile.DIGEST_ONLY, work);
        }
    }

    /** Returns a step that reads the whole result of a statement. */
    static Step<Backend.Result> reading(String sql, List<@Nullable Object> values, long maxRows, Overflow.Spill spill) {
        OfStatement.Work<Backend.Result> work =
                (statement, backend) -> backend.read(() -> new Backend.Result(statement.readAll(values, maxRows), 0));
        return new OfStatement<>(sql, heapBytesOf(sql, values), spill, work);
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

    /** The error of a write that demands the rollback of its whole transaction, as {@code INSERT OR ROLLBACK} does. */
    final class RollbackDemand extends SQLException {
        private static final long serialVersionUID = 1;

        final SQLException error;

        RollbackDemand(SQLException error) {
            super(error.getMessage(), error.getSQLState(), error.getErrorCode(), error);
            this.error = error;
        }
    }

    /** @param onFailure receives the counters for the case that the run or its commit fails. SQLite does not undo them */
    static Step<Written> writing(
            String sql, List<@Nullable Object> values, Overflow.Spill spill, Consumer<Backend.Counters> onFailure) {
        OfStatement.Work<Written> work = (statement, backend) -> {
            AtomicBoolean demandsRollback = new AtomicBoolean();
            try {
                Backend.Result result = backend.write(statement, values, () -> demandsRollback.set(true));
                long uncounted = statement.parsed.isDml() ? backend.changedRows() : 0;
                long total = backend.counters().totalChanges() - uncounted;
                onFailure.accept(new Backend.Counters(backend.lastRowId(), 0, total));
                return new Written(result, backend.changedRows(), backend.lastRowId());
            } catch (SQLException e) {
                onFailure.accept(backend.counters());
                throw demandsRollback.get() ? new RollbackDemand(e) : e;
            }
        };
        return new OfStatement<>(sql, heapBytesOf(sql, values), spill, work);
    }

    /** The result of a write, and the connection's counters after it. */
    record Written(Backend.Result result, long changedRows, long lastRowId) {
        @Nullable Rows rows() {
            return result.rows();
        }

        /** Throws the error of a write that has failed, but may have kept rows. */
        void requireSuccess() throws SQLException {
            SQLException failure = result.failure();
            if (failure != null) {
                throw failure;
            }
        }
    }
}
