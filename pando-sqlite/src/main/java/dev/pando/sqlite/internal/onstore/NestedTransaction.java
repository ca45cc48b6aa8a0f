package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.Control;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The transaction that a handler or its library begins and ends, inside the one that Pando holds. A begin or commit
 * sets a savepoint, a <i>mark</i>, to which a rollback returns. Without a mark, a rollback restarts Pando's
 * transaction, so a handler that uses none of this pays for no savepoint. Runs on the handler's thread.
 */
final class NestedTransaction {
    private static final long NO_MARK = 0;
    private static final String ABANDONED = "The handler began a transaction, changed the database, and closed the"
            + " connection without ending that transaction. Call commit() or rollback() before close().";
    private static final String UNCOMMITTED =
            "A MyBatis session changed the database, and was closed without commit() or"
                    + " rollback(). Call one of them, or use MyBatis's ManagedTransactionFactory.";
    private static final String UNCLEAR = "The handler wrote, and then code that uses getAutoCommit() rolled back."
            + " Pando cannot tell whether that rollback includes the earlier writes, so it has undone the command."
            + " Call commit() after those writes to keep them, or setAutoCommit(false) at the start to include them.";

    final SavedAutoCommit savedMode = new SavedAutoCommit();
    final ReturningResults returning = new ReturningResults();

    private final Link link;

    /** Undoes all of the handler's work. */
    private final Runnable restart;

    private State state = State.NONE;

    /** The number of marks so far. Each has its number in its name. */
    private long marks;

    private long commitMark = NO_MARK;

    /** Where the last transaction began, unless a commit has followed. */
    private long beginMark = NO_MARK;

    /** Whether releasing a mark might also release one of the handler's savepoints. */
    private boolean hasOwnSavepoints;

    /** Whether a statement that may write has run since the last begin, commit or rollback. */
    private boolean isDirty;

    /** Whether SQL has failed since the last statement that may write began. */
    private boolean hasFailed;

    /**
     * Whether the connection was closed in a dirty transaction. That is a rollback in plain JDBC, but a library may
     * close a connection that the handler then commits.
     */
    private boolean isAbandoned;

    private enum State {
        NONE,

        /** After {@code BEGIN}, until the next commit or rollback. */
        BEGUN,

        /** After {@code setAutoCommit(false)}, where each commit or rollback begins the next transaction. */
        MANUAL
    }

    NestedTransaction(Link link, Runnable restart) {
        this.link = link;
        this.restart = restart;
    }

    boolean isOpen() {
        return state != State.NONE;
    }

    void setAutoCommit(boolean isOn) throws SQLException {
        if (!isOn) {
            boolean isRestore = savedMode.turnedOff(isOpen());
            begin();
            state = isRestore ? State.NONE : State.MANUAL;
            return;
        }
        if (state != State.MANUAL || isDirty) {
            apply(Libraries.omittedByJdbi());
        }
        if (state == State.MANUAL) {
            requireNotAbandoned();
            if (isDirty) {
                commit();
            }
            state = State.NONE;
        }
        savedMode.turnedOn();
    }

    /** Begins or ends the transaction, or prepares for the handler's use of a savepoint. */
    void apply(Control control) throws SQLException {
        switch (control) {
            case BEGIN -> begin();
            case COMMIT -> commit();
            case ROLLBACK -> rollback();
            case SAVEPOINT, ROLLBACK_TO_SAVEPOINT -> {
                returning.endAll();
                hasOwnSavepoints = true;
            }
            case NONE -> savedMode.ranStatement();
        }
    }

    private void begin() throws SQLException {
        requireNotAbandoned();
        if (state == State.NONE) {
            release(beginMark);
            beginMark = newMark();
            state = State.BEGUN;
        }
    }

    private void commit() throws SQLException {
        release(beginMark);
        beginMark = NO_MARK;
        // JDBI's callbacks join a surrounding transaction, so the handler can still roll their work back.
        if (Libraries.isJdbiCallback()) {
            savedMode.joined();
        } else {
            savedMode.committed();
            release(commitMark);
            commitMark = newMark();
        }
        ended();
    }

    private void rollback() throws SQLException {
        if (isDirty && !hasFailed && Libraries.isMyBatisClosing()) {
            // The original edition commits this work, so the handler may be about to report success.
            throw new SQLException(UNCOMMITTED);
        }
        returning.endAll();
        savedMode.rolledBack(isOpen());
        if (!isOpen()) {
            beginMark = NO_MARK; // the rollback goes further back, and removes that savepoint
        }
        long mark = Math.max(beginMark, commitMark);
        if (mark == NO_MARK) {
            restart.run();
        } else {
            run("ROLLBACK TO", mark);
        }
        ended();
    }

    private void ended() {
        isDirty = false;
        isAbandoned = false;
        if (state == State.BEGUN) {
            state = State.NONE;
        }
    }

    private long newMark() throws SQLException {
        marks++;
        run("SAVEPOINT", marks);
        isDirty = false;
        return marks;
    }

    private void release(long mark) throws SQLException {
        if (mark != NO_MARK && !hasOwnSavepoints) {
            run("RELEASE", mark);
        }
    }

    private void run(String verb, long mark) throws SQLException {
        returning.endAll();
        try (Statement statement = link.connection.createStatement()) {
            statement.execute(verb + " pando_mark_" + mark);
        }
    }

    void markDirty() {
        savedMode.wrote(isOpen());
        isDirty = true;
        hasFailed = false;
    }

    void markFailed() {
        savedMode.ranStatement();
        hasFailed = true;
    }

    void connectionClosed() {
        isAbandoned = isOpen() && isDirty;
        if (!isAbandoned) {
            state = State.NONE;
        }
    }

    /** Called when the handler has returned. */
    void requireClearOutcome() throws SQLException {
        requireNotAbandoned();
        if (savedMode.hasUnclearRollback()) {
            throw new SQLException(UNCLEAR);
        }
    }

    private void requireNotAbandoned() throws SQLException {
        if (isAbandoned) {
            throw new SQLException(ABANDONED);
        }
    }
}
