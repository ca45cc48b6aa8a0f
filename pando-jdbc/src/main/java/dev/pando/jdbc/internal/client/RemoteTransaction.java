package dev.pando.jdbc.internal.client;

import dev.pando.jdbc.internal.wire.ErrorCodec;
import dev.pando.jdbc.internal.wire.Operation;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Tells the member the steps of a connection's transactions. A transaction without statements sends nothing, and a
 * commit or a rollback is one round trip. One thread uses it at a time.
 */
final class RemoteTransaction {
    private final ClientSession session;

    private State state = State.NONE;

    private enum State {
        /** There is no transaction, or the member has already ended it. */
        NONE,
        /** The member does not know the transaction yet. */
        BEGUN,
        /** The member knows the transaction, which has sent no write. */
        STARTED,
        WRITTEN
    }

    RemoteTransaction(ClientSession session) {
        this.session = session;
    }

    boolean isOpen() {
        return state != State.NONE;
    }

    boolean isOnMember() {
        return state == State.STARTED || state == State.WRITTEN;
    }

    void begin() {
        state = State.BEGUN;
    }

    /** Called before each operation that belongs to the transaction, if there is one. */
    void start() {
        if (state == State.BEGUN) {
            session.notice(Operation.BEGIN, ClientSession.Request.EMPTY);
            state = State.STARTED;
        }
    }

    /** Like {@link #start}. Returns what is at stake if the write gets no response. */
    ClientSession.Risk startWrite() {
        if (state == State.NONE) {
            return ClientSession.Risk.MAY_COMMIT;
        }
        start();
        state = State.WRITTEN;
        return ClientSession.Risk.NONE;
    }

    void pushSavepoint() {
        start();
        session.notice(Operation.SAVEPOINT, ClientSession.Request.EMPTY);
    }

    void rollBackTo(int depth) {
        if (isOnMember()) {
            session.notice(Operation.ROLLBACK_TO, out -> out.putInt(depth));
        }
    }

    /** The first savepoint ends with its transaction. */
    void release(int depth) {
        if (isOnMember() && depth > 0) {
            session.notice(Operation.RELEASE, out -> out.putInt(depth));
        }
    }

    /** See {@link Backend#checkAndCommit}. */
    @Nullable SQLException commit() throws SQLException {
        if (!isOnMember()) {
            return null;
        }
        State before = state;
        state = State.NONE;
        ClientSession.Risk risk = before == State.WRITTEN ? ClientSession.Risk.MAY_COMMIT : ClientSession.Risk.NONE;
        SQLException violation = session.<@Nullable SQLException>call(
                Operation.COMMIT, risk, ClientSession.Request.EMPTY, ErrorCodec::optional);
        if (violation != null) {
            state = before;
        }
        return violation;
    }

    /** See {@link Backend#beforeRollback}. Only a transaction that has written can have seen a commit that is lost. */
    void rollBack() throws SQLException {
        if (state != State.WRITTEN || session.limits.closedBy() != null) {
            end(/* isByApplication= */ true);
            return;
        }
        state = State.NONE;
        boolean _ = session.call(Operation.ROLLBACK, ClientSession.Risk.NONE, out -> out.putFlag(true), _ -> true);
    }

    /**
     * Ends the transaction on the member, unless a commit or a rollback has. It waits, because the member must not take
     * this thread's next write on another connection for a deadlock.
     */
    void end() {
        end(/* isByApplication= */ false);
    }

    private void end(boolean isByApplication) {
        boolean isNeeded = isOnMember() && session.limits.closedBy() == null;
        state = State.NONE;
        if (isNeeded) {
            session.callUnlessEnded(Operation.ROLLBACK, out -> out.putFlag(isByApplication));
        }
    }

    /**
     * Follows the member, which has ended the transaction because a statement demanded that, and has begun the next.
     *
     * @param rollBack makes the JDBC layer end the transaction, and perhaps begin the next
     */
    void followRollback(Runnable rollBack) {
        boolean wasOnMember = isOnMember();
        state = State.NONE;
        rollBack.run();
        if (wasOnMember) {
            boolean isNextWanted = state == State.BEGUN;
            state = State.STARTED;
            if (!isNextWanted) {
                end();
            }
        }
    }
}
