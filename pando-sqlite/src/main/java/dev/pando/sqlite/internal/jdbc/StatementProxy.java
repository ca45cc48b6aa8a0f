package dev.pando.sqlite.internal.jdbc;

import dev.pando.sqlite.internal.changes.Setting;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;

/** What plain and prepared statements share: running one compiled statement, and holding its result. */
abstract class StatementProxy extends JdbcProxy<Statement> {
    final Backend backend;
    final ConnectionProxy connection;

    /** A statement of the driver that never runs. It validates and keeps options such as the fetch size. */
    private final Statement options;

    /** The result of the latest run; null if that has none. */
    private @Nullable ResultProxy result;

    /** On Pando's driver, shows each result in turn, because applications of sqlite-jdbc read new rows through an earlier reference. */
    private @Nullable ResultProxy reusedResult;

    private @Nullable ResultProxy keys;
    private @Nullable Long generatedKey;
    private long updateCount = -1;
    private int timeoutSeconds;
    private volatile boolean isClosed;

    StatementProxy(ConnectionProxy connection, Statement options, Class<? extends Statement> type) {
        super(connection.connections, type);
        this.backend = connections.backend;
        this.connection = connection;
        this.options = options;
    }

    abstract boolean execute(Object[] arguments) throws SQLException;

    abstract ResultSet executeQuery(Object[] arguments) throws SQLException;

    abstract long executeUpdate(Object[] arguments) throws SQLException;

    abstract void addBatch(Object[] arguments) throws SQLException;

    abstract long[] executeBatch() throws SQLException;

    abstract void clearBatch();

    /** Returns the compiled statement to the pool. */
    abstract void release();

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        if (method.getName().startsWith("execute")) {
            backend.limitCall(timeoutSeconds);
        }
        return switch (method.getName()) {
            case "execute" -> execute(arguments);
            case "executeQuery" -> executeQuery(arguments);
            case "executeUpdate" -> Integer.valueOf((int) executeUpdate(arguments));
            case "executeLargeUpdate" -> Long.valueOf(executeUpdate(arguments));
            case "executeBatch" -> toInts(executeBatch());
            case "executeLargeBatch" -> executeBatch();
            case "getResultSet" -> result == null ? null : result.proxy;
            case "getUpdateCount" -> Integer.valueOf((int) updateCount);
            case "getLargeUpdateCount" -> Long.valueOf(updateCount);
            case "getGeneratedKeys" -> generatedKeys();
            case "getConnection" -> connection.exposed;
            case "getMoreResults" -> {
                requireClosingOfResult(arguments);
                clearResult();
                yield false;
            }
            case "addBatch" -> {
                addBatch(arguments);
                yield null;
            }
            case "clearBatch" -> {
                clearBatch();
                yield null;
            }
            case "setQueryTimeout" -> {
                forward(options, method, arguments);
                timeoutSeconds = (Integer) arguments[0];
                yield null;
            }
            default -> forward(options, method, arguments);
        };
    }

    /** Checks the argument of {@code getMoreResults}, if it has one. */
    private static void requireClosingOfResult(Object[] arguments) throws SQLException {
        if (arguments.length > 0 && !arguments[0].equals(Statement.CLOSE_CURRENT_RESULT)) {
            throw new SQLFeatureNotSupportedException(
                    "getMoreResults supports only CLOSE_CURRENT_RESULT, but got " + arguments[0] + ".");
        }
    }

    static int[] toInts(long[] counts) {
        return Arrays.stream(counts).mapToInt(count -> (int) count).toArray();
    }

    /** Returns whether Pando's driver has stopped or failed a statement. A batch then counts only earlier entries. */
    final boolean isOfPandosDriver(SQLException error) {
        boolean isOfSqlite = error instanceof SQLiteException
                ? error.getErrorCode() != Codes.SQLITE_INTERRUPT
                : error.getErrorCode() == Codes.SQLITE_READONLY;
        return connections.turns != null && !isOfSqlite;
    }

    final Compiled compile(String sql) throws SQLException {
        Compiled statement = backend.compile(connections.pool, sql);
        if (statement.parsed.objection() != null) {
            connections.pool.release(statement);
            throw new SQLException(statement.parsed.objection(), "0A000");
        }
        return statement;
    }

    /** Runs a statement, and returns the number of changed rows, including those of triggers and cascades. */
    final long run(Compiled statement, List<@Nullable Object> values) throws SQLException {
        backend.checkLimits();
        clearResult();
        connection.failedCommit = null;
        backend.beforeStatement();
        long maxRows = options.getLargeMaxRows();
        if (statement.parsed.kind() == ParsedSql.Kind.SELECT) {
            Backend.Opened opened = backend.open(statement, values, maxRows);
            Cursor cursor = opened.cursor();
            result = cursor != null ? show(cursor) : show(Objects.requireNonNull(opened.rows()));
            result.ifIgnored(backend.ifResultIsIgnored());
            return 0;
        }
        Backend.Result outcome = runToEnd(statement, values);
        Rows rows = outcome.rows();
        if (rows == null) {
            updateCount = backend.changedRows();
        } else {
            result = show(rows.limitedTo(maxRows));
            result.ifIgnored(backend.ifResultIsIgnored());
        }
        return outcome.totalChanges();
    }

    private ResultProxy show(Rows rows) throws SQLException {
        return show(new BufferedResult(rows, connections.pool));
    }

    private ResultProxy show(Cursor cursor) {
        boolean isHandler = connections.turns == null;
        if (reusedResult == null || isHandler) {
            reusedResult = new ResultProxy(connections, this, cursor);
        } else {
            reusedResult.reopen(cursor);
        }
        return reusedResult;
    }

    /** Makes rows of the database's metadata the result of this new statement, which closes with them. */
    final ResultSet adopt(Rows rows) throws SQLException {
        options.closeOnCompletion();
        result = show(rows);
        connection.children.add(this);
        return result.proxy;
    }

    /** Returns null unless the latest run has a result that is still open. */
    final @Nullable ResultProxy openResult() {
        return result == null || result.isClosed() ? null : result;
    }

    private Backend.Result runToEnd(Compiled statement, List<@Nullable Object> values) throws SQLException {
        LogicalTransaction transaction = connection.transaction;
        String argument = statement.parsed.argument();
        switch (statement.parsed.kind()) {
            case INSERT, UPDATE_OR_DELETE, ANALYZE, DEFINITION -> {
                if (connection.rejectsWrites() && !backend.mayWriteTemporary(statement)) {
                    if (backend.needsWriteAccess(statement)) {
                        forgetChangedRows(statement.parsed);
                        connection.requireWritable();
                    }
                    return new Backend.Result(null, 0);
                }
                transaction.beforeWrite();
                return backend.write(statement, values, connection::rollBackForStatement);
            }
            case SELECT, REPORT -> {
                return new Backend.Result(backend.report(statement, values), 0);
            }
            case QUERY_ONLY -> {
                return new Backend.Result(connection.runQueryOnly(argument), 0);
            }
            case BEGIN -> begin(transaction, /* isImmediate= */ !argument.isEmpty());
            case COMMIT -> transaction.commit();
            case ROLLBACK -> transaction.rollBack();
            case SAVEPOINT -> transaction.setSavepoint(argument);
            case RELEASE -> transaction.release(argument);
            case ROLLBACK_TO -> transaction.rollBackTo(argument);
            case SWITCH_ON -> backend.set(Setting.valueOf(argument), true);
            case SWITCH_OFF -> backend.set(Setting.valueOf(argument), false);
            case KEYS_ON, KEYS_OFF -> {
                if (!transaction.isOpen()) { // as in SQLite
                    backend.wantForeignKeys(statement.parsed.kind() == ParsedSql.Kind.KEYS_ON);
                }
            }
            case OPTIMIZE -> {
                if (!connection.rejectsWrites()) {
                    transaction.beforeWrite();
                    backend.optimize(Integer.decode(argument));
                }
            }
            case COPY -> backend.copy(statement, values);
            case IGNORED -> backend.noteIgnored(statement.parsed);
        }
        return new Backend.Result(null, 0);
    }

    /** As in SQLite, {@code changes()} is 0 after a rejected insert, update or delete. */
    private void forgetChangedRows(ParsedSql rejected) {
        Backend.Counters before = backend.counters();
        if (rejected.isDml() && before.changedRows() != 0) {
            backend.setCounters(new Backend.Counters(before.lastRowId(), 0, before.totalChanges()));
        }
    }

    private void begin(LogicalTransaction transaction, boolean isImmediate) throws SQLException {
        if (isImmediate && transaction.isOpen() && connection.isQueryOnly()) {
            connection.requireWritable(); // SQLite reports this before the open transaction
        }
        transaction.begin();
        try {
            if (isImmediate) {
                backend.lockForWriting();
            }
        } catch (SQLException e) {
            transaction.discard();
            throw e;
        }
    }

    final void setEmptyResult(String column) throws SQLException {
        result = show(new Rows(List.of(Rows.Column.ofInteger(column)), List.of()));
    }

    final ResultSet requireResult() throws SQLException {
        if (result == null) {
            throw new SQLException("query does not return ResultSet", "SQLITE_DONE", Codes.SQLITE_DONE);
        }
        return result.proxy;
    }

    /** Reads any result to its end, and returns whether it had a row. */
    final boolean skipRows() throws SQLException {
        if (result == null) {
            return false;
        }
        boolean hadRow = result.next();
        boolean hasRow = hadRow;
        while (hasRow) {
            hasRow = result.next();
        }
        clearResult();
        return hadRow;
    }

    final void clearResult() throws SQLException {
        updateCount = -1;
        if (keys != null && keys.isClosed()) {
            generatedKey = null; // otherwise a call that fails would leave the earlier key
        }
        if (result != null) {
            result.discard();
            result = null;
        }
    }

    final void updateGeneratedKey(ParsedSql sql) throws SQLException {
        clearKeys();
        generatedKey = sql.kind() == ParsedSql.Kind.INSERT ? Long.valueOf(backend.lastRowId()) : null;
    }

    private ResultSet generatedKeys() throws SQLException {
        if (keys == null || keys.isClosed()) {
            keys = new ResultProxy(connections, this, Rows.ofGeneratedKey(generatedKey));
        }
        return keys.proxy;
    }

    private void clearKeys() throws SQLException {
        if (keys != null) {
            keys.discard();
            keys = null;
        }
    }

    final void resultClosed(ResultProxy closed) throws SQLException {
        if (closed.equals(result) && options.isCloseOnCompletion()) {
            close();
        }
    }

    final void reopen() {
        isClosed = false;
        connection.children.add(this);
    }

    @Override
    final boolean isClosed() {
        return isClosed;
    }

    @Override
    final void close() throws SQLException {
        isClosed = true;
        connection.children.remove(this);
        clearResult();
        clearKeys();
        release();
    }
}
