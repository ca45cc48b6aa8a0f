package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The result of a read, whose rows SQLite computes on demand. */
class ResultProxy extends JdbcProxy<ResultSet> {
    private final Cursor cursor;
    private final ResultSet target;

    /** Null for a result of the database's metadata. */
    private final @Nullable StatementProxy statement;

    private boolean isClosed;

    ResultProxy(Connections connections, @Nullable StatementProxy statement, Cursor cursor) {
        super(connections, ResultSet.class);
        this.statement = statement;
        this.cursor = cursor;
        this.target = cursor.rows();
    }

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        return switch (method.getName()) {
            case "next" -> next();
            case "getStatement" -> statement == null ? null : statement.proxy;
            case "getMetaData" -> view(ResultSetMetaData.class, this::describe);
            default -> forward(target, method, arguments);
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
        return cursor.next();
    }

    /** Handles a call of the result's metadata. */
    @Nullable Object describe(Method method, Object[] arguments) throws SQLException {
        return forward(target.getMetaData(), method, arguments);
    }

    void release() throws SQLException {
        cursor.close();
    }

    /** Closes the result, but never its statement. */
    final void discard() throws SQLException {
        if (!isClosed) {
            isClosed = true;
            release();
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
