package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** A pooled statement that a {@link Guard} lends to a query, until the query closes it. Runs on the query's thread. */
final class BorrowedStatement implements AutoCloseable {
    final Compiled statement;

    private final StatementPool pool;
    private boolean isReturned;

    /** Whether the query has set an option, such as the maximum number of rows, which the next query must not get. */
    private boolean isAltered;

    BorrowedStatement(StatementPool pool, String sql) throws SQLException {
        this.pool = pool;
        this.statement = pool.take(sql);
    }

    /**
     * Returns the object for a call on the statement or its result. Once the pool may have lent the statement again,
     * that is a closed object of the driver.
     */
    Object receiverOf(Method method, Object target) throws SQLException {
        if (isReturned) {
            try (PreparedStatement closed = statement.getConnection().prepareStatement("SELECT 1")) {
                return target instanceof ResultSet ? closed.executeQuery() : closed;
            }
        }
        isAltered |= alters(method);
        return target;
    }

    private static boolean alters(Method method) {
        String name = method.getName();
        if (name.startsWith("set")) {
            return method.getDeclaringClass() != PreparedStatement.class; // that interface has the parameters' setters
        }
        return name.equals("addBatch") || name.equals("closeOnCompletion") || name.equals("getGeneratedKeys");
    }

    @Override
    public void close() {
        if (isReturned) {
            return;
        }
        isReturned = true;
        if (isAltered) {
            pool.discard(statement);
        } else {
            pool.release(statement);
        }
    }
}
