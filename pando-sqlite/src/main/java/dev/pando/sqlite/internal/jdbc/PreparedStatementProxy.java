package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link PreparedStatement}. The driver's own setters convert each parameter, once. */
final class PreparedStatementProxy extends StatementProxy {
    private final Compiled statement;
    private final List<List<@Nullable Object>> batch = new ArrayList<>();

    /** Has the current columns of a {@link #statement} whose shape is remembered; null until they are needed. */
    private @Nullable Compiled described;

    PreparedStatementProxy(ConnectionProxy connection, Statement options, String sql) throws SQLException {
        super(connection, options, PreparedStatement.class);
        statement = compile(sql);
    }

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        String name = method.getName();
        if (method.getDeclaringClass() == PreparedStatement.class && name.startsWith("set")) {
            return forward(statement, method, arguments);
        }
        if (arguments.length > 0 && (name.startsWith("execute") || name.equals("addBatch"))) {
            throw new SQLException("method cannot be called on a PreparedStatement");
        }
        return switch (name) {
            case "clearParameters" -> forward(statement, method, arguments);
            case "getMetaData" -> metadata();
            case "getParameterMetaData" -> viewOf(ParameterMetaData.class, statement);
            default -> super.call(method, arguments);
        };
    }

    /** As in sqlite-jdbc, the types depend on the current row while a result is open. */
    private ResultSetMetaData metadata() throws SQLException {
        if (described == null && statement.isRemembered) {
            described = backend.compileAgain(connections.pool, statement.key);
        }
        ResultSetMetaData declared = (described != null ? described : statement).getMetaData();
        return view(ResultSetMetaData.class, (method, arguments) -> {
            ResultProxy current = openResult();
            return current == null ? forward(declared, method, arguments) : current.describe(method, arguments);
        });
    }

    @Override
    boolean execute(Object[] arguments) throws SQLException {
        run(statement, statement.values());
        updateGeneratedKey(statement.parsed);
        return statement.hasColumns();
    }

    @Override
    ResultSet executeQuery(Object[] arguments) throws SQLException {
        if (!statement.hasColumns()) {
            throw new SQLException("Query does not return results");
        }
        run(statement, statement.values());
        return requireResult();
    }

    @Override
    long executeUpdate(Object[] arguments) throws SQLException {
        if (statement.hasColumns()) {
            throw new SQLException("Query returns results");
        }
        execute(arguments);
        return backend.changedRows();
    }

    @Override
    void addBatch(Object[] arguments) {
        batch.add(statement.values());
    }

    @Override
    long[] executeBatch() throws SQLException {
        long[] counts = new long[batch.size()];
        try {
            for (int i = 0; i < counts.length; i++) {
                runEntry(i, counts);
                boolean hadRow = skipRows();
                if (hadRow) {
                    throw new BatchUpdateException("batch entry " + i + ": query returns results", toInts(counts));
                }
                counts[i] = backend.changedRows();
            }
            return counts;
        } finally {
            clearBatch();
        }
    }

    /** As in sqlite-jdbc, an error is thrown as it is. One of Pando's driver says which entries have committed. */
    private void runEntry(int index, long[] counts) throws SQLException {
        try {
            backend.expectEntries(batch.subList(index + 1, batch.size()));
            run(statement, batch.get(index));
        } catch (SQLException e) {
            boolean hasCommitted = index > 0 && !connection.transaction.isOpen();
            if (!hasCommitted || !isOfPandosDriver(e)) {
                throw e;
            }
            String message = "batch entry " + index + ": " + e.getMessage();
            throw new BatchUpdateException(message, e.getSQLState(), toInts(Arrays.copyOf(counts, index)), e);
        }
    }

    @Override
    void clearBatch() {
        batch.clear();
    }

    @Override
    void release() {
        if (described != null) {
            connections.pool.release(described); // first, so that the pool keeps the current shape
        }
        connections.pool.release(statement);
    }
}
