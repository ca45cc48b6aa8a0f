package dev.pando.sqlite.internal.jdbc;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.sql.SqlRules;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The database behind a handler's connections, or behind a connection of Pando's own driver. An {@link SQLException} means that a call has changed nothing. Any other
 * exception fails the handler, even if the handler catches it. The defaults suit a handler that only reads.
 */
public interface Backend {
    /** The message for a write in a query. */
    String READ_ONLY = "A query cannot change the database. Make this change in a command.";

    /** A call of the driver. */
    interface Call<T> {
        T run() throws SQLException;
    }

    /**
     * What a statement has returned.
     *
     * @param rows null if the statement has no columns
     * @param totalChanges the changed rows, including those of triggers and cascades
     * @param failure the error of a write that may have kept its earlier rows, as with {@code OR FAIL}; otherwise null.
     *     Only a transaction of Pando's driver has one. It commits those rows like any others
     */
    record Result(
            @Nullable Rows rows,
            long totalChanges,
            @Nullable SQLException failure) {
        public Result(@Nullable Rows rows, long totalChanges) {
            this(rows, totalChanges, null);
        }
    }

    /** The results of {@code last_insert_rowid()}, {@code changes()} and {@code total_changes()}. */
    record Counters(long lastRowId, long changedRows, long totalChanges) {}

    /** The result of a query. Exactly one component is null. */
    record Opened(@Nullable Cursor cursor, @Nullable Rows rows) {}

    /** A method of {@link java.sql.DatabaseMetaData} that returns rows. */
    record MetadataCall(Method method, List<@Nullable Object> arguments) {}

    /** Splits a script into its statements. */
    List<String> split(String script);

    /** Throws if the handler has exceeded a limit. */
    default void checkLimits() {}

    /** Makes a call that must not write. */
    <T> T read(Call<T> call) throws SQLException;

    /** Returns a statement that holds the parameters of some SQL, and that the caller returns to the pool. */
    default Compiled compile(StatementPool pool, String sql) throws SQLException {
        return read(() -> pool.take(sql));
    }

    /** Like {@link #compile}, but never returns a statement from {@link StatementPool#takeRemembered}. */
    default Compiled compileAgain(StatementPool pool, String sql) throws SQLException {
        return compile(pool, sql);
    }

    /** Starts a {@code SELECT}. */
    default Opened open(Compiled statement, List<@Nullable Object> values, long maxRows) throws SQLException {
        ResultSet rows = read(() -> statement.open(values, maxRows));
        return new Opened(Cursor.of(rows, this), null);
    }

    /** Runs a statement that only reads to its end. Returns null if it has no columns. */
    default @Nullable Rows report(Compiled statement, List<@Nullable Object> values) throws SQLException {
        return read(() -> new Result(statement.readAll(values), 0)).rows();
    }

    /** Returns null if the pool's own connection has the database, and so can describe it. */
    default @Nullable Rows describe(MetadataCall call) throws SQLException {
        return null;
    }

    default boolean isReadOnly() {
        return true;
    }

    /** Returns whether a connection rejects writes after {@code setReadOnly(true)}. Otherwise that call is a hint. */
    default boolean enforcesReadOnly() {
        return false;
    }

    /**
     * Runs a write to its end.
     *
     * @param rollBack ends the connection's transaction, if the statement fails and demands that
     */
    default Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        throw new SQLException(READ_ONLY);
    }

    /** Called before an entry of a batch. The same statement then runs with these values, up to its first error. */
    default void expectEntries(List<List<@Nullable Object>> later) {}

    /** Returns the number of rows that the handler's latest insert, update or delete has changed. */
    default long changedRows() {
        return 0;
    }

    default long lastRowId() {
        return 0;
    }

    default Counters counters() {
        return new Counters(lastRowId(), changedRows(), 0);
    }

    /** Sets what {@link #counters} returns, and what SQL sees of them. */
    default void setCounters(Counters counters) {}

    default void set(Setting setting, boolean isOn) {}

    /** Handles a {@code PRAGMA foreign_keys} outside a transaction. */
    default void wantForeignKeys(boolean isOn) {}

    /** Handles a {@code PRAGMA optimize}. */
    default void optimize(int mask) throws SQLException {}

    /** Adds a savepoint to the stack. The first has depth 0. */
    default void pushSavepoint() {}

    /** Undoes the writes after a savepoint, and removes the later savepoints. */
    default void rollBackTo(int depth) {}

    /** Removes a savepoint and the later ones. */
    default void release(int depth) {}

    default boolean hasWritesAfter(int depth) {
        return false;
    }

    /** Throws if a deferred constraint is violated. */
    default void checkDeferred() throws SQLException {}

    /** Called when a connection begins a transaction. */
    default void transactionBegun() {}

    /** Commits a connection's transaction. After a failure, the caller rolls it back. */
    default void commit() throws SQLException {}

    /**
     * Calls {@link #checkDeferred} and then {@link #commit}.
     *
     * @return the error of the former, after which the transaction stays open; null after a commit
     */
    default @Nullable SQLException checkAndCommit() throws SQLException {
        try {
            checkDeferred();
        } catch (SQLException e) {
            return e;
        }
        commit();
        return null;
    }

    /** Called when the application rolls its transaction back, or closes it. The caller does so even after a failure. */
    default void beforeRollback() throws SQLException {}

    /** Called when the outermost transaction has ended. */
    default void transactionEnded() {}

    // The remaining methods concern a connection as a whole, which a handler does not own.

    /**
     * Called at the start of each JDBC call.
     *
     * @param statement identifies the statement to which the call belongs, or else the called object
     * @param readsResult whether the call continues an earlier run of that statement
     */
    default void beginCall(Object statement, boolean readsResult) {}

    /** Called when a call is about to run statements. A timeout of 0 means none. */
    default void limitCall(int timeoutSeconds) {}

    default void beforeStatement() {}

    /** Called after a query. Returns what to do if the application closes its result without a look at it. */
    default Runnable ifResultIsIgnored() {
        return () -> {};
    }

    /** Called after {@link #transactionBegun}, for {@code BEGIN IMMEDIATE} and {@code BEGIN EXCLUSIVE}. */
    default void lockForWriting() throws SQLException {}

    /** Returns whether the connection was opened read-only, which no call can change. */
    default boolean isOpenedReadOnly() {
        return false;
    }

    /** Returns the value of {@code PRAGMA query_only} with which a connection starts. */
    default boolean startsQueryOnly() {
        return false;
    }

    /** Called after an assignment of {@code PRAGMA query_only}. */
    default void noteQueryOnly(boolean isOn) {}

    /** Returns false only if SQLite would allow a write on a read-only connection, because it has nothing to do. */
    default boolean needsWriteAccess(Compiled statement) throws SQLException {
        return true;
    }

    /** Returns whether a connection that rejects writes may run one, because it changes only temporary objects. */
    default boolean mayWriteTemporary(Compiled statement) throws SQLException {
        return false;
    }

    /** Runs a {@link ParsedSql.Kind#COPY}. */
    default void copy(Compiled statement, List<@Nullable Object> values) throws SQLException {
        throw new SQLException(SqlRules.usesFiles(statement.parsed.argument()));
    }

    /** Called for a {@link ParsedSql.Kind#IGNORED}, which may be a {@link ParsedSql#tuning}. */
    default void noteIgnored(ParsedSql statement) {}

    default void hintReadOnly(boolean isReadOnly) {}

    default void setClientInfo(String name, @Nullable String value) {}

    /** @param timeoutSeconds 0 for no limit */
    default boolean isValid(int timeoutSeconds) {
        return true;
    }

    /** Called by any thread. A handler ignores it, because the driver's interrupt could hit another handler. */
    default void cancel(Object statement) {}

    /** Ends the running call and all later ones. Called by any thread. */
    default void abort() {}

    /** Returns why the connection must be closed, after an abort or a failure; otherwise null. Called by any thread. */
    default @Nullable SQLException closedBy() {
        return null;
    }

    /** Returns 0 if there is no timeout. */
    default int networkTimeoutMs() {
        return 0;
    }

    default void setNetworkTimeoutMs(int timeoutMs) {}

    /** Returns how long a call waits for other writers. Called by any thread. */
    default int busyTimeoutMs() {
        return 0;
    }

    /** Called by any thread. */
    default void setBusyTimeoutMs(int timeoutMs) {}

    default void close() {}

    /** Returns the URL for the metadata, or null for that of the pool's connection. */
    default @Nullable String url() {
        return null;
    }

    /** Returns the exception that the application receives for an error. */
    default SQLException translate(SQLException error) {
        return error;
    }
}
