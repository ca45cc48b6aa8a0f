package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.changes.Spool;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.sql.SQLException;

/**
 * A transaction of Pando's driver on the writing connection. It never commits there. Unlike a handler's, it can be
 * rolled back at any time between two statements, and later be restored on the same state. One thread at a time uses
 * the database.
 */
public final class Recording implements AutoCloseable {
    private final WriteEngine engine;
    private final EvaluationTransaction transaction;
    private final Recorder recorder;

    /** Makes the database ready for a transaction with this recording's setting of foreign keys. */
    private final Runnable prepare;

    private State suspended;

    /**
     * What a connection remembers between its transactions.
     *
     * @param settings the bits of each {@link Setting} that is on
     */
    public record State(boolean hasForeignKeys, int settings, Backend.Counters counters) {
        public State with(Backend.Counters later) {
            return new State(hasForeignKeys, settings, later);
        }

        /** A state in which {@code total_changes()} is 0. */
        public State(boolean hasForeignKeys, int settings, long lastRowId, long changedRows) {
            this(hasForeignKeys, settings, new Backend.Counters(lastRowId, changedRows, /* totalChanges= */ 0));
        }
    }

    Recording(WriteEngine engine, EvaluationTransaction transaction, Recorder recorder, State start, Runnable prepare) {
        this.transaction = transaction;
        this.engine = engine;
        this.recorder = recorder;
        this.prepare = prepare;
        this.suspended = start;
        recorder.continueLazilyFrom(start.settings, start.counters);
        recorder.keepRowsUnderFail();
    }

    public Backend backend() {
        return recorder;
    }

    public StatementPool pool() {
        return engine.pool;
    }

    /** See {@link Link#limitValues}. The caller must lift the limit before other work uses the database. */
    public void limitValues(int maxBytes) {
        engine.link.limitValues(maxBytes);
    }

    /** Called before the database rolls the transaction back. */
    public void suspend() {
        suspended = new State(engine.hasForeignKeys(), engine.settings(), recorder.counters());
    }

    /** Repeats the writes and savepoints so far. The database must have the state on which they were recorded. */
    public void resume() {
        prepare.run();
        recorder.replayAll();
        recorder.continueLazilyFrom(suspended.settings, suspended.counters);
    }

    /**
     * Returns the changes, which are empty if the transaction has written nothing. They stay in the database for the
     * next recording. This one can still {@link #resume} after a rollback.
     */
    public byte[] finish(long dateMs) throws SQLException {
        byte[] changes = recorder.finish();
        engine.link.links.requireOwnContent();
        suspend();
        transaction.keep(changes, dateMs);
        return changes;
    }

    /** Returns the size of the changes in bytes. */
    public long size() {
        return recorder.changes.size();
    }

    /**
     * Like {@link #finish}, for changes that are to be staged. They are all in the spool's file then, and the caller
     * rolls them back.
     */
    public Spool finishInFile() throws SQLException {
        recorder.checkEnd();
        engine.link.links.requireOwnContent();
        recorder.changes.flush();
        return recorder.changes;
    }

    /** Deletes the file of the changes, if they have one. */
    @Override
    public void close() {
        recorder.changes.close();
    }
}
