package dev.pando.sqlite.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The result of a read whose rows SQLite computes on demand. */
public interface Cursor {
    /** Returns the driver's result, for its getters. The driver reuses that object for each result of a statement. */
    ResultSet rows() throws SQLException;

    /** Returns the result of a getter if that is quicker than calling it on the {@link #rows}, and otherwise null. */
    default @Nullable Object getUnconverted(String getter, Object[] arguments) throws SQLException {
        return null;
    }

    boolean next() throws SQLException;

    void close() throws SQLException;

    /**
     * Called once {@link #next} has returned false. A cursor that holds a snapshot then closes itself.
     *
     * @return null if the cursor stays open. Otherwise see {@link Compiled#describeEnd}
     */
    default @Nullable Rows finish() throws SQLException {
        return null;
    }

    /** Returns a cursor that has read the first row of a stream, and that needs a pool to convert values. */
    static Cursor of(RowStream rows, StatementPool pool) throws SQLException {
        return new BufferedResult(rows, pool);
    }

    /** Returns a cursor whose steps are reads of a backend. */
    static Cursor of(ResultSet rows, Backend backend) {
        return new Cursor() {
            @Override
            public ResultSet rows() {
                return rows;
            }

            @Override
            public boolean next() throws SQLException {
                return backend.read(rows::next);
            }

            @Override
            public void close() throws SQLException {
                rows.close();
            }
        };
    }
}
