package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.Cursor;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A result that streams from a snapshot, and keeps that snapshot open. One thread uses it at a time. */
public final class SnapshotCursor implements Cursor {
    private final Snapshot snapshot;
    private final Compiled statement;
    private final ResultSet rows;
    private final CallLimits limits;
    /** The statement's query timeout, which applies to each row. */
    private final int timeoutSeconds;

    private SnapshotCursor(Snapshot snapshot, Compiled statement, ResultSet rows, CallLimits limits) {
        this.limits = limits;
        this.timeoutSeconds = limits.queryTimeoutSeconds();
        this.snapshot = snapshot;
        this.statement = statement;
        this.rows = rows;
        snapshot.addUser();
    }

    static Cursor open(Snapshot snapshot, String sql, List<@Nullable Object> values, long maxRows, CallLimits limits)
            throws SQLException {
        Compiled statement = snapshot.compile(snapshot.pool(), sql);
        try {
            return new SnapshotCursor(
                    snapshot, statement, snapshot.read(() -> statement.open(values, maxRows)), limits);
        } catch (SQLException e) {
            snapshot.pool().release(statement);
            throw e;
        }
    }

    @Override
    public ResultSet rows() {
        return rows;
    }

    @Override
    public boolean next() throws SQLException {
        limits.limitCall(timeoutSeconds);
        return snapshot.read(rows::next);
    }

    /** Keeps the snapshot from counting as idle. */
    public void touch() {
        snapshot.touch();
    }

    public List<Rows.Column> columns() throws SQLException {
        return snapshot.read(statement::shape).columns();
    }

    /** Moves to the next row, and returns it as {@link Rows#undecodedRowOf} does. Returns null after the last one. */
    public @Nullable List<@Nullable Object> nextUndecoded(IntConsumer onCopy) throws SQLException {
        limits.limitCall(timeoutSeconds);
        return snapshot.read(() -> copyNext(onCopy)).orElse(null);
    }

    private Optional<List<@Nullable Object>> copyNext(IntConsumer onCopy) throws SQLException {
        boolean hasRow = rows.next();
        return hasRow ? Optional.of(Rows.undecodedRowOf(rows, onCopy)) : Optional.empty();
    }

    @Override
    public Rows finish() throws SQLException {
        Rows end = snapshot.read(statement::describeEnd);
        close();
        return end;
    }

    @Override
    public void close() {
        snapshot.pool().release(statement);
        snapshot.removeUser();
    }
}
