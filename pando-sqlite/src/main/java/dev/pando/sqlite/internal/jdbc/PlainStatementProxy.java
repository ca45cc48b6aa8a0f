package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@link Statement}. As in the driver, only {@code executeUpdate} runs more than the first statement of its SQL. */
final class PlainStatementProxy extends StatementProxy {
    private final List<String> batch = new ArrayList<>();
    private @Nullable Compiled current;

    PlainStatementProxy(ConnectionProxy connection, Statement options) {
        super(connection, options, Statement.class);
    }

    /** sqlite-jdbc runs new SQL on a closed statement, and so does Pando's driver. */
    @Override
    void reopenFor(Method method) {
        boolean runsNewSql = method.getName().startsWith("execute") && method.getParameterCount() > 0;
        if (runsNewSql && connections.turns != null && !connection.isClosed()) {
            reopen();
        }
    }

    @Override
    boolean execute(Object[] arguments) throws SQLException {
        Compiled statement = switchTo((String) arguments[0]);
        run(statement, statement.values());
        updateGeneratedKey(statement.parsed);
        return statement.hasColumns();
    }

    @Override
    ResultSet executeQuery(Object[] arguments) throws SQLException {
        Compiled statement = switchTo((String) arguments[0]);
        run(statement, statement.values());
        if (statement.parsed.kind() == ParsedSql.Kind.OPTIMIZE) {
            setEmptyResult("optimize"); // SQLite's pragma has this column, and no rows
        }
        return requireResult();
    }

    @Override
    long executeUpdate(Object[] arguments) throws SQLException {
        return connection.runScript(() -> runAll((String) arguments[0]));
    }

    private long runAll(String script) throws SQLException {
        long totalChanges = 0;
        ParsedSql first = null;
        for (String sql : backend.split(script)) {
            Compiled statement = switchTo(sql);
            totalChanges += run(statement, statement.values());
            skipRows();
            first = Objects.requireNonNullElse(first, statement.parsed);
        }
        if (first != null) {
            updateGeneratedKey(first);
        }
        return totalChanges;
    }

    @Override
    void addBatch(Object[] arguments) {
        batch.add((String) arguments[0]);
    }

    @Override
    long[] executeBatch() throws SQLException {
        List<String> entries = List.copyOf(batch);
        batch.clear();
        return connection.runScript(() -> runEntries(entries));
    }

    private long[] runEntries(List<String> entries) throws SQLException {
        long[] counts = new long[entries.size()];
        for (int i = 0; i < counts.length; i++) {
            try {
                counts[i] = runEntry(entries.get(i));
            } catch (SQLException e) {
                long[] reported = isOfPandosDriver(e) ? Arrays.copyOf(counts, i) : counts;
                String message = "batch entry " + i + ": " + e.getMessage();
                throw new BatchUpdateException(message, null, 0, toInts(reported), e);
            }
        }
        return counts;
    }

    private long runEntry(String sql) throws SQLException {
        Compiled statement = switchTo(sql);
        run(statement, statement.values());
        boolean hadRow = skipRows();
        if (hadRow) {
            throw new SQLException("query returns results");
        }
        return backend.changedRows();
    }

    @Override
    void clearBatch() {
        batch.clear();
    }

    private Compiled switchTo(String sql) throws SQLException {
        clearResult();
        release();
        current = compile(sql);
        return current;
    }

    @Override
    void release() {
        if (current != null) {
            connections.pool.release(current);
            current = null;
        }
    }
}
