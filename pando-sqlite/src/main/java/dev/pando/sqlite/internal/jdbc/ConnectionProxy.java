package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.jdbc4.JDBC4DatabaseMetaData;

/** A logical connection. Like the driver, it turns JDBC's transaction calls into SQL's. */
final class ConnectionProxy extends JdbcProxy<Connection> {
    final LogicalTransaction transaction;

    /** The statements and metadata results that close with this connection. */
    final Set<JdbcProxy<?>> children = new LinkedHashSet<>();

    /** The connection that the application holds: the proxy, or a {@link DriverConnection} around it. */
    Connection exposed = proxy;

    private final boolean survivesClose;
    private boolean isAutoCommit = true;
    private volatile boolean isClosed;
    private int isolation = Connection.TRANSACTION_SERIALIZABLE;
    private int savepointCount;

    /** The value of {@code PRAGMA query_only}. */
    private boolean isQueryOnly;

    /** Whether {@code setReadOnly(true)} was called, and the backend {@linkplain Backend#enforcesReadOnly enforces} it. */
    private boolean isReadOnly;

    /** The error of a commit that has ended its transaction, until the application does something else; otherwise null. */
    @Nullable SQLException failedCommit;

    private record NamedSavepoint(int getSavepointId, String getSavepointName) implements Savepoint {}

    ConnectionProxy(Connections connections, boolean survivesClose) {
        super(connections, Connection.class);
        this.transaction = new LogicalTransaction(connections.backend, connections.frames);
        this.survivesClose = survivesClose;
        this.isQueryOnly = connections.backend.startsQueryOnly();
    }

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        Connection driver = connections.pool.connection;
        return switch (method.getName()) {
            case "createStatement" -> newStatement(null, arguments);
            case "prepareStatement" ->
                newStatement(
                        (String) Objects.requireNonNull(arguments[0], "sql"),
                        Arrays.copyOfRange(arguments, 1, arguments.length));
            case "getMetaData" -> metadata();
            case "getAutoCommit" -> isAutoCommit;
            case "getTransactionIsolation" -> isolation;
            case "isReadOnly" -> isReadOnly || connections.backend.isReadOnly();
            case "getNetworkTimeout" -> connections.backend.networkTimeoutMs();
            case "getTypeMap" -> new HashMap<String, Class<?>>();
            case "setSavepoint" -> setSavepoint(arguments.length == 0 ? null : (String) arguments[0]);
            default -> {
                if (method.getReturnType() != void.class) {
                    yield forward(driver, method, arguments);
                }
                change(method.getName(), arguments);
                yield null;
            }
        };
    }

    private void change(String method, Object[] arguments) throws SQLException {
        switch (method) {
            case "setAutoCommit" -> setAutoCommit((Boolean) arguments[0]);
            case "commit" -> commit();
            case "rollback" -> rollBack(arguments);
            case "releaseSavepoint" -> transaction.release(nameOf(arguments[0]));
            case "setTransactionIsolation" -> isolation = (Integer) arguments[0];
            case "setReadOnly" -> setReadOnly((Boolean) arguments[0]);
            case "setNetworkTimeout" -> setNetworkTimeout((Integer) arguments[1]);
            case "setClientInfo" -> {
                if (arguments[0] instanceof String name) {
                    connections.backend.setClientInfo(name, (String) arguments[1]);
                }
            }
            default -> {} // a hint, which must not reach the shared connection
        }
    }

    /** @param cursor a result's type and concurrency, if it has two or more elements */
    private Statement newStatement(@Nullable String sql, Object[] cursor) throws SQLException {
        Connection driver = connections.pool.connection;
        Statement options = cursor.length < 2
                ? driver.createStatement()
                : driver.createStatement((Integer) cursor[0], (Integer) cursor[1]);
        StatementProxy statement =
                sql == null ? new PlainStatementProxy(this, options) : new PreparedStatementProxy(this, options, sql);
        children.add(statement);
        return statement.proxy;
    }

    private void setAutoCommit(boolean isOn) throws SQLException {
        if (isOn == isAutoCommit) {
            return;
        }
        failedCommit = null;
        if (isOn && connections.turns != null && transaction.isOpen()) {
            // A pool takes a failed call to have changed nothing, and would lend out a connection in the wrong mode.
            commitOrBeginNext();
            isAutoCommit = true;
            return;
        }
        isAutoCommit = isOn;
        if (isOn) {
            transaction.commit();
        } else {
            transaction.begin();
        }
    }

    private void commitOrBeginNext() throws SQLException {
        try {
            transaction.commit();
        } catch (SQLException e) {
            if (!transaction.isOpen()) {
                failedCommit = e;
                transaction.beginNext();
            }
            throw e;
        }
    }

    private void setReadOnly(boolean isOn) {
        isReadOnly = isOn && connections.backend.enforcesReadOnly();
        connections.backend.hintReadOnly(isOn);
    }

    /** Runs a {@link ParsedSql.Kind#QUERY_ONLY}, and returns the result of a read; null after an assignment. */
    @Nullable Rows runQueryOnly(String argument) {
        if (argument.isEmpty()) {
            return Rows.ofInteger("query_only", isQueryOnly ? 1 : 0);
        }
        isQueryOnly = Boolean.parseBoolean(argument);
        connections.backend.noteQueryOnly(isQueryOnly);
        return null;
    }

    boolean isQueryOnly() {
        return isQueryOnly;
    }

    boolean rejectsWrites() {
        return isQueryOnly || isReadOnly || connections.backend.isOpenedReadOnly();
    }

    private String whyReadOnly() {
        if (connections.backend.isOpenedReadOnly()) {
            return "the connection was opened read-only";
        }
        return isQueryOnly ? "PRAGMA query_only is on" : "setReadOnly(true) with jdbc.explicit_readonly";
    }

    void requireWritable() throws SQLException {
        if (rejectsWrites()) {
            String cause = whyReadOnly();
            throw new SQLException(
                    "attempt to write a readonly database (" + cause + ")", "25006", Codes.SQLITE_READONLY);
        }
    }

    private void setNetworkTimeout(int timeoutMs) throws SQLException {
        if (timeoutMs < 0) {
            throw new SQLException("A network timeout must not be negative, but is " + timeoutMs + " ms.");
        }
        connections.backend.setNetworkTimeoutMs(timeoutMs);
    }

    /** SQLite keeps a transaction whose commit was busy, so applications retry that call. It must not succeed then. */
    private void commit() throws SQLException {
        if (failedCommit != null) {
            throw failedCommit;
        }
        endTransaction(/* commits= */ true);
    }

    /** Ends the transaction, and begins the next one even if that fails. */
    private void endTransaction(boolean commits) throws SQLException {
        requireManualCommit();
        boolean wasOpen = transaction.isOpen();
        try {
            if (commits) {
                transaction.commit();
            } else {
                failedCommit = null;
                transaction.rollBack();
            }
        } catch (SQLException e) {
            if (commits && wasOpen && !transaction.isOpen() && connections.turns != null) {
                failedCommit = e;
            }
            throw e;
        } finally {
            if (wasOpen && !transaction.isOpen()) {
                transaction.begin();
            }
        }
    }

    private void rollBack(Object[] arguments) throws SQLException {
        if (arguments.length > 0) {
            transaction.rollBackTo(nameOf(arguments[0]));
        } else {
            endTransaction(/* commits= */ false);
        }
    }

    /**
     * Ends the transaction because a statement demands that. sqlite-jdbc would then commit each later statement at once,
     * so a connection that a pool may lend out again begins the next transaction.
     */
    void rollBackForStatement() {
        transaction.discard();
        if (connections.turns != null && !isAutoCommit) {
            transaction.beginNext();
        }
    }

    /**
     * Runs the statements of a script or a batch. A pool does not roll back in auto-commit mode, so a transaction that
     * they begin must end if they fail. Otherwise it would swallow the writes of the connection's next borrowers.
     */
    <T> T runScript(Backend.Call<T> statements) throws SQLException {
        boolean ownsTransaction = connections.turns != null && isAutoCommit && !transaction.isOpen();
        try {
            return statements.run();
        } catch (SQLException | RuntimeException e) {
            if (ownsTransaction && transaction.isOpen()) {
                transaction.abandon();
            }
            throw e;
        }
    }

    /** sqlite-jdbc turns auto-commit off here. A pool would not notice that, and would never commit later writes. */
    private Savepoint setSavepoint(@Nullable String name) throws SQLException {
        if (isAutoCommit && connections.turns != null) {
            throw new SQLException("A savepoint needs a transaction. Call setAutoCommit(false) first.", "25000");
        }
        isAutoCommit = false;
        savepointCount++;
        Savepoint savepoint =
                new NamedSavepoint(savepointCount, name == null ? "SQLITE_SAVEPOINT_" + savepointCount : name);
        transaction.setSavepoint(savepoint.getSavepointName());
        return savepoint;
    }

    private String nameOf(Object savepoint) throws SQLException {
        requireManualCommit();
        return ((Savepoint) savepoint).getSavepointName();
    }

    private void requireManualCommit() throws SQLException {
        if (isAutoCommit) {
            throw new SQLException("database in auto-commit mode");
        }
    }

    private DatabaseMetaData metadata() {
        DatabaseMetaData target = new JDBC4DatabaseMetaData(connections.pool.connection);
        return view(DatabaseMetaData.class, (method, arguments) -> {
            if (method.getReturnType() == ResultSet.class) {
                return queryMetadata(target, method, arguments);
            }
            if (method.getName().equals("getURL") && connections.backend.url() != null) {
                return connections.backend.url();
            }
            return method.getReturnType() == Connection.class ? exposed : forward(target, method, arguments);
        });
    }

    private ResultSet queryMetadata(DatabaseMetaData target, Method method, Object[] arguments) throws SQLException {
        Rows described = connections.backend.describe(new Backend.MetadataCall(method, Arrays.asList(arguments)));
        if (described != null) {
            return new PlainStatementProxy(this, connections.pool.connection.createStatement()).adopt(described);
        }
        TrackingConnection driver = connections.pool.connection;
        driver.created = connections.metadataStatements;
        try {
            Object result = connections.backend.read(() -> Objects.requireNonNull(forward(target, method, arguments)));
            ResultProxy rows = new ResultProxy(connections, null, Cursor.of((ResultSet) result, connections.backend));
            children.add(rows);
            return rows.proxy;
        } finally {
            driver.created = null;
        }
    }

    @Override
    @Nullable Object callWhenClosed(Method method) throws SQLException {
        throw new SQLNonTransientConnectionException("The Connection is closed.", CONNECTION_CLOSED);
    }

    @Override
    boolean isClosed() {
        return isClosed;
    }

    @Override
    void close() throws SQLException {
        if (!survivesClose) {
            isClosed = true;
            for (JdbcProxy<?> child : List.copyOf(children)) {
                child.close();
            }
        }
        try {
            if (transaction.isOpen()) {
                transaction.rollBack();
            }
        } finally {
            isAutoCommit = true;
            connections.backend.close();
        }
    }
}
