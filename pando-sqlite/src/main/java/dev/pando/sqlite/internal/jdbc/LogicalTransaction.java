package dev.pando.sqlite.internal.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * The transaction of one logical connection, with SQLite's rules and errors. It becomes a savepoint at its first write,
 * so the transactions of a handler's connections nest in the order of their first writes.
 */
final class LogicalTransaction {
    private enum State {
        NONE,

        /** Like {@link #NONE}, just after {@link #abandon}. The application may still roll back. */
        ABANDONED,

        BEGUN,

        /** A savepoint has begun the transaction, so releasing that savepoint commits it. */
        IMPLICIT,

        /** The rollback of an enclosing transaction has undone this one's writes. */
        UNDONE
    }

    private final Backend backend;

    /** The stack that all connections share. */
    private final List<Frame> frames;

    /** This transaction's part of that stack. */
    private final List<Frame> own = new ArrayList<>();

    private State state = State.NONE;

    /**
     * A savepoint in the backend. It stays on the stack after its release, until all later ones are released too.
     *
     * @param name null for the start of a transaction
     */
    record Frame(
            LogicalTransaction owner, int depth, @Nullable String name) {
        boolean isReleased() {
            return owner.own.lastIndexOf(this) < 0;
        }

        boolean hasUndecidedWrites() {
            return name == null && !isReleased() && owner.backend.hasWritesAfter(depth);
        }
    }

    LogicalTransaction(Backend backend, List<Frame> frames) {
        this.backend = backend;
        this.frames = frames;
    }

    boolean isOpen() {
        return state != State.NONE && state != State.ABANDONED;
    }

    void begin() throws SQLException {
        if (isOpen()) {
            throw error("cannot start a transaction within a transaction");
        }
        beginNext();
    }

    /** Like {@link #begin}, when no transaction is open. */
    void beginNext() {
        state = State.BEGUN;
        backend.transactionBegun();
    }

    /** Writes must not alternate between two transactions, or a rollback of one would undo a part of the other. */
    void beforeWrite() throws SQLException {
        requireNotUndone();
        if (state == State.ABANDONED) {
            state = State.NONE;
        }
        if (!own.isEmpty() && !top().owner.equals(this)) {
            throw new SQLException("The database is locked by a transaction that this handler began later, on another"
                    + " connection. End that transaction first.");
        }
        if (state == State.BEGUN && own.isEmpty()) {
            push(null);
        }
    }

    void commit() throws SQLException {
        if (!isOpen()) {
            throw error("cannot commit - no transaction is active");
        }
        requireNotUndone();
        SQLException violation = null;
        try {
            if (!own.isEmpty() && own.size() == frames.size()) {
                violation = backend.checkAndCommit();
            } else {
                backend.commit();
            }
        } catch (SQLException e) {
            discard();
            throw e;
        }
        if (violation != null) {
            throw violation;
        }
        end();
    }

    void rollBack() throws SQLException {
        if (state == State.ABANDONED) {
            state = State.NONE;
            return;
        }
        if (!isOpen()) {
            throw error("cannot rollback - no transaction is active");
        }
        try {
            backend.beforeRollback();
        } finally {
            discard();
        }
    }

    /** Rolls back the transaction, if there is one. */
    void discard() {
        if (!own.isEmpty()) {
            undoAfter(0);
        }
        if (isOpen()) {
            end();
        }
    }

    /** Rolls back a transaction that SQLite would have left open for the application's own rollback. */
    void abandon() {
        discard();
        state = State.ABANDONED;
    }

    void setSavepoint(String name) throws SQLException {
        beforeWrite();
        if (!isOpen()) {
            state = State.IMPLICIT;
            backend.transactionBegun();
        }
        push(name);
    }

    void release(String name) throws SQLException {
        int position = positionOf(name);
        if (position == 0) {
            commit();
        } else {
            releaseFrom(position);
        }
    }

    void rollBackTo(String name) throws SQLException {
        undoAfter(positionOf(name));
    }

    private void push(@Nullable String name) {
        backend.pushSavepoint();
        Frame frame = new Frame(this, frames.size(), name);
        frames.add(frame);
        own.add(frame);
    }

    private void undoAfter(int position) {
        int depth = own.get(position).depth;
        backend.rollBackTo(depth);
        own.subList(position + 1, own.size()).clear();
        List<Frame> undone = frames.subList(depth + 1, frames.size());
        for (Frame frame : undone) {
            if (!frame.isReleased()) {
                frame.owner.state = State.UNDONE;
                frame.owner.own.clear();
            }
        }
        undone.clear();
    }

    private void end() {
        state = State.NONE;
        releaseFrom(0);
        if (frames.isEmpty()) {
            backend.transactionEnded();
        }
    }

    private void releaseFrom(int position) {
        own.subList(position, own.size()).clear();
        while (!frames.isEmpty() && top().isReleased()) {
            backend.release(top().depth);
            frames.remove(top().depth);
        }
    }

    private Frame top() {
        return frames.get(frames.size() - 1);
    }

    private int positionOf(String name) throws SQLException {
        for (int position = own.size() - 1; position >= 0; position--) {
            if (name.equalsIgnoreCase(own.get(position).name)) {
                return position;
            }
        }
        throw error("no such savepoint: " + name);
    }

    private void requireNotUndone() throws SQLException {
        if (state == State.UNDONE) {
            throw new SQLException("The rollback of an enclosing transaction has undone this one. Roll it back too.");
        }
    }

    private static SQLException error(String message) {
        return DB.newSQLException(Codes.SQLITE_ERROR, message);
    }
}
