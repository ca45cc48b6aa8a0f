package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a statement. SQLite computes the rows of a read on demand. Those of a write are read to their end first,
 * because SQLite sets no savepoint while a write is open.
 */
final class ResultProxy extends JdbcProxy<ResultSet> {
    private Cursor cursor;

    /** What remains of a cursor that has closed itself after its last row; otherwise null. */
    private @Nullable Rows end;

    /** Presents the {@link #end}. Null until the application uses the result after its last row. */
    private @Nullable BufferedResult standIn;

    /** Null once the application has used the result. */
    private @Nullable Runnable ifIgnored;

    /** Null for a handler's result of the database's metadata. */
    private final @Nullable StatementProxy statement;

    private volatile boolean isClosed;

    ResultProxy(Connections connections, @Nullable StatementProxy statement, Cursor cursor) {
        super(connections, ResultSet.class);
        this.statement = statement;
        this.cursor = cursor;
    }

    ResultProxy(Connections connections, @Nullable StatementProxy statement, Rows rows) throws SQLException {
        this(connections, statement, new BufferedResult(rows, connections.pool));
    }

    /** Shows other rows, after {@link #discard}. */
    void reopen(Cursor rows) {
        cursor = rows;
        end = null;
        standIn = null;
        ifIgnored = null;
        isClosed = false;
    }

    /** Sets what to do if the result is closed before the application has used it. */
    void ifIgnored(Runnable action) {
        ifIgnored = action;
    }

    @Override
    JdbcProxy<?> statement() {
        return statement == null ? this : statement;
    }

    private ResultSet target() throws SQLException {
        if (end == null) {
            return cursor.rows();
        }
        if (standIn == null) {
            standIn = new BufferedResult(end, connections.pool);
            standIn.skipToEnd(end.values().size());
        }
        return standIn.rows();
    }

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        ifIgnored = null;
        return switch (method.getName()) {
            case "next" -> next();
            case "getStatement" -> statement == null ? null : statement.proxy;
            case "getMetaData" -> view(ResultSetMetaData.class, this::describe);
            default -> get(method, arguments);
        };
    }

    private @Nullable Object get(Method method, Object[] arguments) throws SQLException {
        Object unconverted = end == null ? cursor.getUnconverted(method.getName(), arguments) : null;
        return unconverted != null ? unconverted : forward(target(), method, arguments);
    }

    @Override
    @Nullable Object callWhenClosed(Method method) throws SQLException {
        return switch (method.getName()) {
            case "next" -> false;
            case "getType" -> ResultSet.TYPE_FORWARD_ONLY;
            case "getWarnings" -> null;
            case "getStatement" -> statement == null ? null : statement.proxy;
            default -> super.callWhenClosed(method);
        };
    }

    boolean next() throws SQLException {
        if (end != null) {
            return false;
        }
        boolean hasRow = cursor.next();
        if (!hasRow) {
            end = cursor.finish();
        }
        return hasRow;
    }

    /** Handles a call of the result's metadata. */
    @Nullable Object describe(Method method, Object[] arguments) throws SQLException {
        return forward(target().getMetaData(), method, arguments);
    }

    /** Closes the result, but never its statement. */
    void discard() throws SQLException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (end == null) {
            cursor.close();
        } else if (standIn != null) {
            standIn.close();
        }
        if (ifIgnored != null) {
            ifIgnored.run();
        }
    }

    @Override
    boolean isClosed() {
        return isClosed;
    }

    @Override
    void close() throws SQLException {
        discard();
        if (statement != null) {
            statement.resultClosed(this);
        }
    }
}
