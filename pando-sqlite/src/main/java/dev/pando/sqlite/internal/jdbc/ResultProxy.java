package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The result of a read, whose rows SQLite computes on demand. */
class ResultProxy extends JdbcProxy<ResultSet> {
    private final Cursor cursor;
    /** What remains of a cursor that has closed itself after its last row; otherwise null. */
    private @Nullable Rows end;

    /** Presents the {@link #end}. Null until the application uses the result after its last row. */
    private @Nullable BufferedResult standIn;

    /** Null once the application has used the result. */
    private @Nullable Runnable ifIgnored;

    /** Null for a result of the database's metadata. */
    private final @Nullable StatementProxy statement;

    private volatile boolean isClosed;

    ResultProxy(Connections connections, @Nullable StatementProxy statement, Cursor cursor) {
        super(connections, ResultSet.class);
        this.statement = statement;
        this.cursor = cursor;
    }

    /** Sets what to do if the result is closed before the application has used it. */
    final void ifIgnored(Runnable action) {
        ifIgnored = action;
    }

    @Override
    final JdbcProxy<?> statement() {
        return statement == null ? this : statement;
    }

    private ResultSet target() throws SQLException {
        if (end == null) {
            return cursor.rows();
        }
        if (standIn == null) {
            standIn = new BufferedResult(end, connections.pool.take(BufferedResult.echoOf(end)));
            standIn.skipToEnd();
        }
        return standIn;
    }

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        ifIgnored = null;
        return switch (method.getName()) {
            case "next" -> next();
            case "getStatement" -> statement == null ? null : statement.proxy;
            case "getMetaData" -> view(ResultSetMetaData.class, this::describe);
            default -> forward(target(), method, arguments);
        };
    }

    @Override
    final @Nullable Object callWhenClosed(Method method) throws SQLException {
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

    void release() throws SQLException {
        if (end == null) {
            cursor.close();
        } else if (standIn != null) {
            connections.pool.release(standIn.echo);
        }
    }

    /** Closes the result, but never its statement. */
    final void discard() throws SQLException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        release();
        if (ifIgnored != null) {
            ifIgnored.run();
        }
    }

    @Override
    final boolean isClosed() {
        return isClosed;
    }

    @Override
    final void close() throws SQLException {
        discard();
        if (statement != null) {
            statement.resultClosed(this);
        }
    }
}
