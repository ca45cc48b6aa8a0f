package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Holds the temporary tables of one application connection. It reads the database as a {@link Snapshot} does, and can
 * write only those tables. That connection uses it, but the state machine thread may {@linkplain #close close} it at any
 * time.
 */
public final class PrivateReader implements Backend, AutoCloseable {
    private final Snapshots owner;
    private final SnapshotReader reader;
    private final Link link;
    private final NativeCounters nativeCounters;
    private final BooleanSupplier shouldStop;

    /** The settings and the counters of the application's connection. */
    private Recording.State state = new Recording.State(false, 0, 0, 0);

    /** SQLite's own {@code total_changes()} before the running write; null if there is none. */
    private @Nullable Long totalBeforeWrite;

    private int maxValueBytes;

    private volatile boolean isInTransaction;
    private volatile long usedNanos = System.nanoTime();
    private volatile boolean isClosed;

    PrivateReader(Snapshots owner, SnapshotReader reader, BooleanSupplier shouldStop) {
        this.owner = owner;
        this.reader = reader;
        this.link = reader.link;
        this.nativeCounters = new NativeCounters(link);
        this.shouldStop = () -> {
            touch();
            return isClosed || shouldStop.getAsBoolean();
        };
        reader.lendTo(state, this.shouldStop);
        link.onRollback(() -> isInTransaction = false);
        reader.define("total_changes", this::visibleTotal);
    }

    private long visibleTotal() {
        try {
            long ofWrite =
                    totalBeforeWrite == null ? 0 : link.connection.getDatabase().total_changes() - totalBeforeWrite;
            return counters().totalChanges() + ofWrite;
        } catch (SQLException e) {
            throw link.links.failure(e);
        }
    }

    @Override
    public Compiled compile(StatementPool pool, String sql) throws SQLException {
        boolean isWrite = pool.parse(sql).isWrite();
        boolean needsCounters =
                read(() -> nativeCounters.differFrom(counters()) && (isWrite || nativeCounters.mayBeReadBy(sql)));
        if (needsCounters) {
            sendCounters();
        }
        return Backend.super.compile(pool, sql);
    }

    /** A failure closes this reader. */
    private void sendCounters() throws SQLException {
        try {
            runUninterrupted(() -> nativeCounters.set(counters()));
        } catch (SQLException e) {
            close();
            throw e;
        }
    }

    private interface OwnWork {
        void run() throws SQLException;
    }

    /** Runs statements of this reader's own. A timeout must not interrupt them, which would roll the transaction back. */
    private void runUninterrupted(OwnWork work) throws SQLException {
        reader.endLoan();
        try {
            work.run();
        } finally {
            reader.lendTo(state, shouldStop);
            link.limitValues(maxValueBytes);
        }
    }

    public StatementPool pool() {
        return reader.pool;
    }

    /** Begins a transaction on the applied state, and returns that state. */
    public Head begin(Recording.State connection) throws SQLException {
        return read(() -> {
            useSettingsOf(connection);
            reader.pin(/* changes= */ 0);
            isInTransaction = true;
            return reader.head();
        });
    }

    /** Changing a setting makes SQLite compile every statement again. */
    private void useSettingsOf(Recording.State connection) {
        if (connection.hasForeignKeys() != state.hasForeignKeys()) {
            link.set("foreign_keys = " + connection.hasForeignKeys());
        }
        for (Setting setting : Setting.values()) {
            if (setting.isOnIn(connection.settings() ^ state.settings())) {
                link.set(setting.assignment(setting.isOnIn(connection.settings())));
            }
        }
        state = connection;
        reader.lendTo(state, shouldStop);
    }

    /** Switches a setting inside a transaction. A failure closes this reader. */
    @Override
    public void set(Setting setting, boolean isOn) {
        try {
            link.set(setting.assignment(isOn));
        } catch (RuntimeException e) {
            close();
        }
        state = new Recording.State(state.hasForeignKeys(), setting.switchedIn(state.settings(), isOn), counters());
    }

    /** Keeps the transaction from counting as forgotten. Called by any thread. */
    public void touch() {
        usedNanos = System.nanoTime();
    }

    /** Returns for how long a transaction has been open without any use; 0 if none is open. */
    long idleNanos(long nowNanos) {
        return isInTransaction ? nowNanos - usedNanos : 0;
    }

    @Override
    public List<String> split(String script) {
        return SqlClassifier.split(script);
    }

    /** Throws if this reader is {@linkplain #isClosed closed}, whatever the call has returned. */
    @Override
    public <T> T read(Call<T> call) throws SQLException {
        touch();
        requireOpen();
        try {
            T result = call.run();
            link.checkCollations();
            requireOpen();
            return result;
        } catch (SQLException e) {
            requireOpen();
            if (Fault.of(e) == Fault.CORRUPTION) {
                e.addSuppressed(link.links.failure(e)); // starts the member's repair
            }
            throw e;
        } catch (RuntimeException e) {
            close(); // the state of its transaction is unknown
            throw new SQLException("The connection's temporary tables have failed: " + e.getMessage(), "58030", e);
        }
    }

    private void requireOpen() throws SQLException {
        if (isClosed()) {
            throw new SQLException("The connection's temporary tables are gone.", "58030");
        }
    }

    @Override
    public Result write(Compiled statement, List<@Nullable Object> values, Runnable rollBack) throws SQLException {
        ParsedSql sql = statement.parsed;
        DB database = link.connection.getDatabase();
        long totalBefore = read(database::total_changes);
        totalBeforeWrite = totalBefore;
        try {
            return read(() -> {
                Rows rows = null;
                SQLException failure = null;
                try {
                    rows = statement.readAll(values);
                } catch (SQLException e) {
                    failure = e;
                }
                long total = database.total_changes() - totalBefore;
                long changedRows = sql.isDml() ? database.changes() : changedRows();
                setCounters(new Counters(
                        nativeCounters.lastRowId(), changedRows, counters().totalChanges() + total));
                if (failure != null && !mayHaveKeptRows(failure, total)) {
                    throw failure;
                }
                return new Result(rows, total, failure);
            });
        } catch (SQLException e) {
            if (sql.isDml()) {
                setCounters(new Counters(lastRowId(), 0, counters().totalChanges()));
            }
            if (!isInTransaction) {
                rollBack.run();
            }
            throw e;
        } finally {
            totalBeforeWrite = null;
            if (!sql.isDml()) {
                pool().clear();
            }
        }
    }

    /** Returns whether a failed write may have left rows, as under {@code OR FAIL}. */
    private boolean mayHaveKeptRows(SQLException failure, long totalChanges) {
        return failure.getErrorCode() == Codes.SQLITE_CONSTRAINT && isInTransaction && totalChanges > 0;
    }

    @Override
    public Counters counters() {
        return state.counters();
    }

    @Override
    public long lastRowId() {
        return counters().lastRowId();
    }

    @Override
    public long changedRows() {
        return counters().changedRows();
    }

    @Override
    public void setCounters(Counters counters) {
        state = state.with(counters);
        reader.lendTo(state, shouldStop);
    }

    /** Runs a statement that sets, releases or rolls back to a savepoint. A failure closes this reader. */
    public void control(String sql) {
        try {
            if (isInTransaction) {
                runUninterrupted(() -> link.execute(sql));
            }
        } catch (SQLException e) {
            close();
        }
    }

    @Override
    public void commit() throws SQLException {
        boolean _ = read(() -> {
            runUninterrupted(() -> link.execute("COMMIT"));
            return true;
        });
        isInTransaction = false;
        reader.forgetPin();
    }

    /** Ends any transaction. A failure closes this reader. */
    public void rollBack() {
        control("ROLLBACK");
        reader.forgetPin();
    }

    public boolean isClosed() {
        return isClosed || owner.isClosed();
    }

    @Override
    public void close() {
        isClosed = true;
        owner.forget(this);
        Link.closeQuietly(link);
    }

    /** See {@link Snapshot#limitValues}. */
    public void limitValues(int maxBytes) {
        maxValueBytes = maxBytes;
        link.limitValues(maxBytes);
    }
}
