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
import dev.pando.sqlite.internal.transactional.engine.ChangeCounters;
import dev.pando.sqlite.internal.transactional.engine.SqlClassifier;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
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
    private final BooleanSupplier shouldStop;
    private final ChangeCounters counters;

    /** The settings and the counters of the application's connection. */
    private Recording.State state = new Recording.State(false, 0, 0, 0);

    private volatile boolean isInTransaction;
    private volatile long usedNanos = System.nanoTime();
    private volatile boolean isClosed;

    PrivateReader(Snapshots owner, SnapshotReader reader, BooleanSupplier shouldStop) {
        this.owner = owner;
        this.reader = reader;
        this.link = reader.link;
        this.shouldStop = () -> {
            touch();
            return isClosed || shouldStop.getAsBoolean();
        };
        this.counters = new ChangeCounters(link);
        reader.define("changes", counters::visibleChanges);
        link.onRollback(() -> isInTransaction = false);
        link.run("ATTACH 'file:pando?mode=memory' AS pando_local");
        link.run("CREATE TABLE pando_local.pando_reset (id INTEGER PRIMARY KEY, one UNIQUE)");
    }

    public StatementPool pool() {
        return reader.pool;
    }

    /** Begins a transaction on the applied state, and returns that state. */
    public Head begin(Recording.State connection) throws SQLException {
        return runChecked(() -> {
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
        if (connection.lastRowId() != state.lastRowId()) { // only an insert can set SQLite's own value
            link.run("REPLACE INTO pando_local.pando_reset VALUES (?, 1)", connection.lastRowId());
        }
        state = connection;
    }

    /** Switches a setting inside a transaction. A failure closes this reader. */
    @Override
    public void set(Setting setting, boolean isOn) {
        try {
            link.set(setting.assignment(isOn));
        } catch (RuntimeException e) {
            close();
        }
        int settings = setting.switchedIn(state.settings(), isOn);
        state = new Recording.State(state.hasForeignKeys(), settings, state.lastRowId(), state.changedRows());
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
        reader.lendTo(state, shouldStop);
        try {
            return runChecked(() -> {
                counters.startStatement(state.changedRows());
                return call.run();
            });
        } finally {
            reader.endLoan(); // a timeout must not interrupt this reader's own statements
        }
    }

    private <T> T runChecked(Call<T> call) throws SQLException {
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
        try {
            Result result = read(() -> {
                Rows rows = statement.readAll(values);
                if (sql.isDml()) {
                    setCounters(state.lastRowId(), database.changes());
                }
                return new Result(rows, counters.totalSinceStart());
            });
            noteLastRowId();
            return result;
        } catch (SQLException e) {
            noteLastRowId();
            if (sql.isDml()) {
                setCounters(state.lastRowId(), 0);
            }
            if (!isInTransaction) {
                rollBack.run();
            }
            throw e;
        } finally {
            if (!sql.isDml()) {
                pool().clear();
            }
        }
    }

    private void noteLastRowId() throws SQLException {
        long lastRowId = runChecked(() -> link.count("SELECT last_insert_rowid()"));
        setCounters(lastRowId, state.changedRows());
    }

    @Override
    public long lastRowId() {
        return state.lastRowId();
    }

    @Override
    public long changedRows() {
        return state.changedRows();
    }

    @Override
    public void setCounters(long lastRowId, long changedRows) {
        state = new Recording.State(state.hasForeignKeys(), state.settings(), lastRowId, changedRows);
    }

    /** Runs a statement that sets, releases or rolls back to a savepoint. A failure closes this reader. */
    public void control(String sql) {
        try {
            if (isInTransaction) {
                link.execute(sql);
            }
        } catch (SQLException e) {
            close();
        }
    }

    @Override
    public void commit() throws SQLException {
        boolean unused = runChecked(() -> {
            link.execute("COMMIT");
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
}
