package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The result of a read, whose rows SQLite computes on demand. */
class ResultProxy extends JdbcProxy<ResultSet> {
    /** The driver reuses this object for each result of its statement. */
    final ResultSet target;

    /** Null for a result of the database's metadata. */
    private final @Nullable StatementProxy statement;

    private boolean isClosed;

    ResultProxy(Connections connections, @Nullable StatementProxy statement, ResultSet target) {
        super(connections, ResultSet.class);
        this.statement = statement;
        this.target = target;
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
        return connections.backend.read(target::next);
    }

    /** Handles a call of the result's metadata. */
    @Nullable Object describe(Method method, Object[] arguments) throws SQLException {
        return forward(target.getMetaData(), method, arguments);
    }

    void release() throws SQLException {
        target.close();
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
