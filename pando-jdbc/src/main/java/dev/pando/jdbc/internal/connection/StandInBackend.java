package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import dev.pando.sqlite.internal.transactional.HandlerScope;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the connections of a member and of a client share. The JDBC layer of {@code pando-sqlite} calls it, one thread at
 * a time.
 *
 * <p>A statement may run on a snapshot, on a draft or in another process, and a prepared one outlives the first two.
 * What the application prepares is therefore only a stand-in, on an empty database of the connection's own.
 */
public abstract class StandInBackend implements Backend {
    /** The length of the SQL that a connection keeps for reuse. */
    public static final int MAX_IDLE_SQL_CHARS = 64 << 10;

    public final CallLimits limits;

    protected final ConnectionOptions options;

    /** The number of writes that the running call has committed, as a batch or a script can. */
    protected int commitsInCall;

    private boolean isReadOnly;

    protected StandInBackend(ConnectionOptions options, CallLimits limits) {
        this.options = options;
        this.limits = limits;
    }

    /** Opens the database of a connection's stand-ins, which convert dates as the options say. */
    public static TrackingConnection openEmptyDatabase(DatabaseOptions options) throws SQLException {
        TrackingConnection own =
                new TrackingConnection(":memory:", options.newConfig(Map.of()).toProperties());
        try (Statement statement = own.createStatement()) {
            statement.execute("CREATE TABLE stand_in (unused)");
        }
        return own;
    }

    public static StatementPool poolOn(TrackingConnection emptyDatabase) {
        return new StatementPool(emptyDatabase, StandInBackend::classify, MAX_IDLE_SQL_CHARS);
    }

    /** Classifies the first statement in some SQL. */
    public static ParsedSql classify(String sql) {
        return CopyStatements.classify(sql);
    }

    protected static void requireNoHandler() throws SQLException {
        if (HandlerScope.isInHandler()) {
            throw new SQLException(
                    "A handler cannot use a connection of the driver, which would wait for that handler. Use the"
                            + " connection that the handler receives, or Sqlite.dataSource().",
                    "55006");
        }
    }

    /** Returns the shape that a query, a write or a copy has on the real database. */
    public abstract Compiled.Shape shapeOf(String sql, ParsedSql parsed) throws SQLException;

    @Override
    public Compiled compile(StatementPool pool, String sql) throws SQLException {
        ParsedSql parsed = pool.parse(sql);
        boolean isQuery = parsed.kind() == ParsedSql.Kind.SELECT || parsed.kind() == ParsedSql.Kind.REPORT;
        boolean isCopy = parsed.kind() == ParsedSql.Kind.COPY;
        if (!isQuery && !isCopy && !parsed.isWrite()) {
            return pool.take(sql);
        }
        requireNoHandler();
        Compiled.Shape shape = shapeOf(sql, parsed);
        return pool.takeStandIn(sql, parsed, isCopy ? new Compiled.Shape(shape.parameters(), List.of()) : shape);
    }

    @Override
    public final List<String> split(String script) {
        return CopyStatements.split(script);
    }

    /** Only the connection's own database is read through this method. */
    @Override
    public final <T> T read(Call<T> call) throws SQLException {
        return call.run();
    }

    @Override
    public final boolean isReadOnly() {
        return isReadOnly || isOpenedReadOnly();
    }

    @Override
    public final boolean isOpenedReadOnly() {
        return options.mode() == OpenMode.READ_ONLY;
    }

    @Override
    public final boolean startsQueryOnly() {
        return options.mode() == OpenMode.QUERY_ONLY;
    }

    @Override
    public final boolean enforcesReadOnly() {
        return options.sql().enforcesReadOnly();
    }

    /** A transaction with this hint reads without the lock. */
    @Override
    public void hintReadOnly(boolean hint) {
        isReadOnly = hint;
    }

    @Override
    public void beginCall(Object statement, boolean readsResult) {
        commitsInCall = 0;
        limits.beginCall(statement, readsResult);
    }

    public final int commitsInCall() {
        return commitsInCall;
    }

    @Override
    public final void limitCall(int timeoutSeconds) {
        limits.limitCall(timeoutSeconds);
    }

    @Override
    public final int networkTimeoutMs() {
        return limits.networkTimeoutMs();
    }

    @Override
    public final void setNetworkTimeoutMs(int timeoutMs) {
        limits.setNetworkTimeoutMs(timeoutMs);
    }

    @Override
    public final int busyTimeoutMs() {
        return Math.clamp(limits.busyTimeout().toMillis(), 0, Integer.MAX_VALUE);
    }

    @Override
    public final void setBusyTimeoutMs(int timeoutMs) {
        limits.setBusyTimeout(Duration.ofMillis(Math.max(0, timeoutMs)));
    }

    @Override
    public final void cancel(Object statement) {
        limits.cancel(statement);
    }

    @Override
    public final void abort() {
        limits.closeFor(new SQLException("The application has aborted the connection."));
    }

    @Override
    public final @Nullable SQLException closedBy() {
        return limits.closedBy();
    }

    @Override
    public final String url() {
        return options.url();
    }

    @Override
    public final SQLException translate(SQLException error) {
        SQLException translated = Errors.translate(error, limits);
        return commitsInCall == 0 ? translated : Errors.afterCommits(translated, commitsInCall);
    }
}
