package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.jdbc.TrackingConnection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteLimits;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/** A connection with the prepared statements of the store's own SQL. One thread uses it at a time. */
public final class Link implements AutoCloseable {
    /** The size of the write-ahead log at which commands wait for the running queries. */
    public static final long LOG_LIMIT_BYTES = 64 << 20;

    /** A prefix that keeps the driver from querying the generated key after SQL that starts like an insert. */
    private static final String WITHOUT_GENERATED_KEYS = "/**/";

    private static final int DEFAULT_MAX_VALUE_BYTES = 1_000_000_000;

    public final TrackingConnection connection;
    public final Links links;

    /** Matters only on the connection that changes a database. */
    public final WriteGate gate = new WriteGate();

    private int maxValueBytes;

    private final boolean isReadOnly;
    private final Map<String, PreparedStatement> prepared = new HashMap<>();

    /** Other threads read it, to decide whether their connections are outdated. */
    private final AtomicLong schemaReloads = new AtomicLong();

    /** Whether SQLite has begun a commit whose end {@link Links} has not learned yet. */
    private boolean isCommitting;

    /** The first failure of a collation that no caller has received yet. */
    private @Nullable SQLException collationFailure;

    public interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    private record Listener(Runnable committed, Runnable rolledBack) implements SQLiteCommitListener {
        @Override
        public void onCommit() {
            committed.run();
        }

        @Override
        public void onRollback() {
            rolledBack.run();
        }
    }

    Link(TrackingConnection connection, Links links, boolean isReadOnly) {
        this.isReadOnly = isReadOnly;
        this.connection = connection;
        this.links = links;
    }

    /** Runs a step that sets up this link, and closes the link if the step fails. */
    public Link setUp(Consumer<Link> step) {
        try {
            step.accept(this);
            return this;
        } catch (RuntimeException | Error e) {
            closeQuietly(this);
            throw e;
        }
    }

    /** Runs a statement, and ignores any rows. */
    public void run(String sql, Object... arguments) {
        try {
            execute(sql, arguments);
        } catch (SQLException e) {
            throw links.failure(e);
        }
    }

    /** Like {@link #run}, for a statement that may fail because of the application. */
    public void execute(String sql, Object... arguments) throws SQLException {
        try {
            PreparedStatement statement = prepare(sql, arguments);
            boolean hasRows = statement.execute();
            if (hasRows) {
                statement.getResultSet().close();
            }
        } catch (SQLException e) {
            discard(sql);
            throw e;
        } finally {
            endCommit();
        }
    }

    /** Begins a transaction that may write. The caller must leave the {@link #gate} after it. */
    public void beginWriting() {
        gate.enter();
        run("BEGIN");
    }

    /** Notes a commit of the store, so that it does not count as an edit by another program. */
    void beginCommit() {
        isCommitting = true;
        links.beforeCommit();
    }

    private void endCommit() {
        if (isCommitting) {
            isCommitting = false;
            links.afterCommit();
        }
    }

    /** On a read-only connection, this also makes sure that its transaction sees no edit by another program. */
    public <T> List<T> query(String sql, Row<T> row, @Nullable Object... arguments) {
        List<T> values = readRows(sql, row, arguments);
        if (isReadOnly) {
            links.requireUnedited();
        }
        return values;
    }

    private <T> List<T> readRows(String sql, Row<T> row, @Nullable Object... arguments) {
        List<T> values = new ArrayList<>();
        try (ResultSet rows = prepare(sql, arguments).executeQuery()) {
            while (rows.next()) {
                values.add(row.read(rows));
            }
            return values;
        } catch (SQLException e) {
            discard(sql);
            throw links.failure(e);
        }
    }

    /** Unlike {@link #query}, this looks for no edit, so it must not be the first read of a read-only transaction. */
    public long count(String sql) {
        return readRows(sql, row -> row.getLong(1)).get(0);
    }

    /** Changes a setting. Some take effect when they are prepared, so the statement is not kept. */
    public void set(String setting) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA " + setting);
        } catch (SQLException e) {
            throw links.failure(e);
        } finally {
            endCommit();
        }
    }

    /** Makes SQLite load its schema and its statistics again. A running statement fails when it next opens a table. */
    public void reloadSchema() {
        set("writable_schema = RESET");
        schemaReloads.incrementAndGet();
    }

    /** Counts the calls of {@link #reloadSchema}. Other connections do not notice new statistics by themselves. */
    public long schemaReloads() {
        return schemaReloads.get();
    }

    void collationFailed(String name, Throwable thrown) {
        if (collationFailure == null) {
            collationFailure = DB.newSQLException(Codes.SQLITE_ERROR, "The collation " + name + " threw " + thrown);
            collationFailure.initCause(thrown);
        }
    }

    /** Returns and forgets the failure of a collation. If there is one, the last statement's result is wrong. */
    public @Nullable SQLException takeCollationFailure() {
        SQLException failure = collationFailure;
        collationFailure = null;
        return failure;
    }

    /** Throws if a collation has failed since the last call. */
    public void checkCollations() throws SQLException {
        SQLException failure = takeCollationFailure();
        if (failure != null) {
            throw failure;
        }
    }

    /** Begins a transaction that keeps seeing the current state. SQLite fixes that state at the first read. */
    public void pin() {
        run("BEGIN");
        List<Boolean> unused = query("SELECT 1 FROM sqlite_schema LIMIT 1", row -> true);
    }

    /** Tunes the one connection that changes a database. It never syncs, because the Raft log holds all changes. */
    public void configureAsWriter() {
        set("synchronous = OFF");
        set("journal_mode = WAL");
        set("journal_size_limit = " + LOG_LIMIT_BYTES / 2);
        set("cache_size = -16384");
        set("cell_size_check = ON");
    }

    /** Makes SQLite check a condition every few steps of a statement, and interrupt the statement if it holds. */
    public void interruptWhen(int stepsPerCheck, BooleanSupplier condition) throws SQLException {
        ProgressHandler.setHandler(connection, stepsPerCheck, new ProgressHandler() {
            @Override
            protected int progress() {
                return condition.getAsBoolean() ? 1 : 0;
            }
        });
    }

    public void onCommit(Runnable action) {
        connection.addCommitListener(new Listener(action, () -> {}));
    }

    /** Runs an action after each rollback of a whole transaction, including those that SQLite starts by itself. */
    public void onRollback(Runnable action) {
        connection.addCommitListener(new Listener(() -> {}, action));
    }

    private PreparedStatement prepare(String sql, @Nullable Object[] arguments) throws SQLException {
        PreparedStatement statement = prepared.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(WITHOUT_GENERATED_KEYS + sql);
            prepared.put(sql, statement);
        }
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        return statement;
    }

    /** The driver finalizes a statement after most failures. */
    private void discard(String sql) {
        PreparedStatement failed = prepared.remove(sql);
        if (failed != null) {
            closeQuietly(failed);
        }
    }

    /** Closes a statement, a result set or a connection. */
    public static void closeQuietly(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            // SQLite repeats the statement's last error, which its caller has already received.
        }
    }

    @Override
    public void close() {
        links.closed(this);
        try {
            connection.close();
        } catch (SQLException e) {
            throw links.failure(e);
        }
    }

    /** Makes statements fail that handle a longer value or stored row. With 0, the limit is that of sqlite-jdbc. */
    public void limitValues(int maxBytes) {
        if (maxBytes == maxValueBytes) {
            return;
        }
        try {
            int length = maxBytes == 0 ? DEFAULT_MAX_VALUE_BYTES : maxBytes;
            connection.getDatabase().limit(SQLiteLimits.SQLITE_LIMIT_LENGTH.getId(), length);
            maxValueBytes = maxBytes;
        } catch (SQLException closed) {
            // Another thread has closed the connection, which the next statement reports.
        }
    }
}
