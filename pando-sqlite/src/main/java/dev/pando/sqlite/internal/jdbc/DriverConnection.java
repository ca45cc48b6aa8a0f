package dev.pando.sqlite.internal.jdbc;

import dev.pando.sqlite.internal.sql.PragmaRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Objects;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConfig.TransactionMode;
import org.sqlite.SQLiteConnectionConfig;
import org.sqlite.SQLiteLimits;
import org.sqlite.SQLiteUpdateListener;
import org.sqlite.core.CoreDatabaseMetaData;
import org.sqlite.core.DB;

/**
 * The connection that an application gets from Pando's driver. It has sqlite-jdbc's class, because {@code
 * Function.create} rejects any other with a message that Pando cannot change. No SQLite connection belongs to it, so
 * most methods that sqlite-jdbc adds to JDBC fail, and name their replacements. Thread-safe.
 */
final class DriverConnection extends ForwardingConnection {
    private static final String NOT_ALLOWED = "42000";

    private static final String NO_DATABASE = """
            Pando cannot attach a function, collation or handler to one connection, because every member repeats its \
            writes. Replace Function.create and Collation.create with declarations of your names and classes, before \
            the first connection:
                static {
                    dev.pando.jdbc.PandoDriver.deterministicFunction("regexp", Regexp::new);
                    dev.pando.jdbc.PandoDriver.function("uuid", Uuid::new); // if equal arguments can give other results
                    dev.pando.jdbc.PandoDriver.collation("unicode", UnicodeOrder::new);
                }
            Instead of a BusyHandler, use the option busy_timeout. Instead of a ProgressHandler, use a query timeout. \
            Instead of DB.backup, run "backup to FILE". Instead of DB.restore, start a new cluster with the option \
            import.""";

    private static final String USE_JDBC = "Use plain JDBC.";
    private static final String USE_URL = "Put settings such as date_class and transaction_mode into the URL. To"
            + " choose the mode of one transaction, call setReadOnly(true) or run BEGIN IMMEDIATE.";
    private static final String USE_TRIGGER = "Let a trigger record the changes in a table.";
    private static final String USE_FILE = "Use PandoDriver.export, or the option import.";

    /** The limits that {@code SQLiteConfig.apply} sets by default, and which every member therefore has. */
    private static final Map<SQLiteLimits, Integer> DEFAULT_LIMITS = Map.of(
            SQLiteLimits.SQLITE_LIMIT_ATTACHED, 10,
            SQLiteLimits.SQLITE_LIMIT_COLUMN, 2_000,
            SQLiteLimits.SQLITE_LIMIT_FUNCTION_ARG, 100,
            SQLiteLimits.SQLITE_LIMIT_LENGTH, 1_000_000_000,
            SQLiteLimits.SQLITE_LIMIT_PAGE_COUNT, 1_073_741_823,
            SQLiteLimits.SQLITE_LIMIT_SQL_LENGTH, 1_000_000);

    private final Backend backend;

    DriverConnection(Connection target, Backend backend) throws SQLException {
        super(target);
        this.backend = backend;
    }

    /** {@code Function.create} and its like call this method, and their callers expect an {@link SQLException}. */
    @Override
    public DB getDatabase() {
        throw ForwardingConnection.<RuntimeException>undeclared(
                new SQLFeatureNotSupportedException(NO_DATABASE, NOT_ALLOWED));
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return type.cast(JdbcProxy.unwrap(this, type));
    }

    @Override
    public String libversion() throws SQLException {
        return getMetaData().getDatabaseProductVersion();
    }

    @Override
    public String toString() {
        return target.toString();
    }

    @Override
    public TransactionMode getCurrentTransactionMode() {
        throw unsupported("getCurrentTransactionMode", USE_JDBC);
    }

    @Override
    public void setCurrentTransactionMode(TransactionMode mode) {
        throw unsupported("setCurrentTransactionMode", USE_JDBC);
    }

    @Override
    public boolean isFirstStatementExecuted() {
        throw unsupported("isFirstStatementExecuted", USE_JDBC);
    }

    @Override
    public void setFirstStatementExecuted(boolean isExecuted) {
        throw unsupported("setFirstStatementExecuted", USE_JDBC);
    }

    @Override
    public SQLiteConnectionConfig getConnectionConfig() {
        throw unsupported("getConnectionConfig", USE_URL);
    }

    @Override
    public CoreDatabaseMetaData getSQLiteDatabaseMetaData() throws SQLException {
        throw refusal("getSQLiteDatabaseMetaData", USE_JDBC);
    }

    @Override
    public String getUrl() {
        return Objects.requireNonNull(backend.url());
    }

    @Override
    public int getBusyTimeout() {
        return backend.busyTimeoutMs();
    }

    @Override
    public void setBusyTimeout(int timeoutMs) {
        backend.setBusyTimeoutMs(timeoutMs);
    }

    /** Accepts a call that changes nothing. SQLite ignores a negative value, and Pando never allows {@code ATTACH}. */
    @Override
    public void setLimit(SQLiteLimits limit, int value) throws SQLException {
        boolean isDefault = value == DEFAULT_LIMITS.getOrDefault(limit, -1);
        if (isDefault || value < 0 || limit == SQLiteLimits.SQLITE_LIMIT_ATTACHED) {
            return;
        }
        throw new SQLFeatureNotSupportedException(
                "Pando does not support setLimit(" + limit + ", " + value + "). " + PragmaRules.SAME_LIMITS + ".",
                NOT_ALLOWED);
    }

    @Override
    public void getLimit(SQLiteLimits limit) throws SQLException {
        throw refusal("getLimit", USE_JDBC);
    }

    @Override
    public void addUpdateListener(SQLiteUpdateListener listener) {
        throw unsupported("addUpdateListener", USE_TRIGGER);
    }

    @Override
    public void removeUpdateListener(SQLiteUpdateListener listener) {
        throw unsupported("removeUpdateListener", USE_TRIGGER);
    }

    @Override
    public void addCommitListener(SQLiteCommitListener listener) {
        throw unsupported("addCommitListener", USE_TRIGGER);
    }

    @Override
    public void removeCommitListener(SQLiteCommitListener listener) {
        throw unsupported("removeCommitListener", USE_TRIGGER);
    }

    @Override
    public byte[] serialize(String schema) throws SQLException {
        throw refusal("serialize", USE_FILE);
    }

    @Override
    public void deserialize(String schema, byte[] content) throws SQLException {
        throw refusal("deserialize", USE_FILE);
    }

    private static SQLException refusal(String method, String remedy) {
        return new SQLFeatureNotSupportedException(messageOf(method, remedy), NOT_ALLOWED);
    }

    private static UnsupportedOperationException unsupported(String method, String remedy) {
        return new UnsupportedOperationException(messageOf(method, remedy));
    }

    private static String messageOf(String method, String remedy) {
        return "Pando does not support SQLiteConnection." + method + "(). " + remedy;
    }
}
