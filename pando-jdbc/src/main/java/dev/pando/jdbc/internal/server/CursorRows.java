package dev.pando.jdbc.internal.server;

import dev.pando.jdbc.internal.connection.SnapshotCursor;
import dev.pando.sqlite.internal.jdbc.RowStream;
import dev.pando.sqlite.internal.jdbc.Rows;
import java.sql.SQLException;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The rows of a query on a snapshot, with their texts undecoded. It counts the current row against the budget. */
final class CursorRows implements RowStream {
    private final SnapshotCursor cursor;
    private final List<Rows.Column> columns;
    private final long maxRows;
    private final SessionMemory.Holding currentRow;
    private final IntConsumer onCopy = this::count;

    private long returnedRows;
    private boolean isClosed;

    /** Carries an error through the copying of a row. */
    private static final class Shortage extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final SQLException error;

        Shortage(SQLException error) {
            super(error);
            this.error = error;
        }
    }

    private CursorRows(SnapshotCursor cursor, long maxRows, SessionMemory.Holding currentRow) throws SQLException {
        this.cursor = cursor;
        this.columns = cursor.columns();
        this.maxRows = maxRows;
        this.currentRow = currentRow;
    }

    /** Closes the cursor after a failure. */
    static CursorRows of(SnapshotCursor cursor, long maxRows, SessionMemory.Holding currentRow) throws SQLException {
        try {
            return new CursorRows(cursor, maxRows, currentRow);
        } catch (SQLException e) {
            cursor.close();
            throw e;
        }
    }

    @Override
    public List<Rows.Column> columns() {
        return columns;
    }

    @Override
    public @Nullable List<@Nullable Object> next() throws SQLException {
        currentRow.release();
        try {
            List<@Nullable Object> row = cursor.nextUndecoded(onCopy);
            if (row != null) {
                returnedRows++;
            }
            return row;
        } catch (Shortage e) {
            throw e.error;
        }
    }

    void touch() {
        cursor.touch();
    }

    private void count(int bytes) {
        try {
            currentRow.add(bytes);
        } catch (SQLException e) {
            throw new Shortage(e);
        }
    }

    @Override
    public boolean hasReachedMaxRows() {
        return maxRows > 0 && returnedRows == maxRows;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            currentRow.release();
            cursor.close();
        }
    }
}
