package dev.pando.jdbc.internal.server;

import dev.pando.jdbc.internal.connection.DriverBackend;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Backend;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Follows the transaction of a client's JDBC layer, and passes its steps to the backend. The backend trusts its caller
 * to keep their order, so this class checks that order. Runs on the session's thread.
 */
final class ServedTransaction {
    private final DriverBackend backend;
    private final SessionMemory memory;

    private boolean isOpen;

    /** The number of savepoints, including that for the start of the transaction. */
    private int depth;

    ServedTransaction(DriverBackend backend, SessionMemory memory) {
        this.backend = backend;
        this.memory = memory;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Does nothing if {@link #restart} has already begun the transaction. */
    void begin() {
        isOpen = true;
        backend.transactionBegun();
    }

    void pushSavepoint() throws IOException, SQLException {
        requireOpen();
        memory.keepNotice();
        backend.pushSavepoint();
        depth++;
    }

    void rollBackTo(int savepoint) throws IOException, SQLException {
        requireSavepoint(savepoint);
        memory.keepNotice();
        backend.rollBackTo(savepoint);
        depth = savepoint + 1;
    }

    void release(int savepoint) throws IOException, SQLException {
        requireSavepoint(savepoint);
        if (savepoint == 0) {
            throw new IOException("Only a commit or a rollback releases the first savepoint.");
        }
        memory.keepNotice();
        backend.release(savepoint);
        depth = savepoint;
    }

    void set(Setting setting, boolean isOn) throws SQLException {
        if (isOpen) {
            memory.keepNotice();
        }
        backend.set(setting, isOn);
    }

    void setCounters(Backend.Counters counters) throws SQLException {
        if (isOpen) {
            memory.keepNotice();
        }
        backend.setCounters(counters);
    }

    void beforeStatements(int count) throws SQLException {
        if (isOpen) {
            memory.keepRequest(count);
        }
        backend.beforeStatement();
    }

    void requireWritable() throws IOException {
        if (isOpen) {
            requireSavepoint(0);
        }
    }

    void afterWrite() {
        memory.forgetNotices(depth);
    }

    /** Returns the error of a violated deferred constraint, which leaves the transaction open. Otherwise ends it. */
    @Nullable SQLException commit() throws SQLException {
        SQLException violation = null;
        try {
            if (depth > 0) {
                violation = backend.checkAndCommit();
            } else {
                backend.commit();
            }
        } catch (SQLException e) {
            discard();
            throw e;
        }
        if (violation == null) {
            end();
        }
        return violation;
    }

    /** Rolls back at the application's request. See {@link Backend#beforeRollback}. */
    void rollBack() throws SQLException {
        try {
            backend.beforeRollback();
        } finally {
            discard();
        }
    }

    /** Rolls back the transaction, if there is one. */
    void discard() {
        if (depth > 0) {
            backend.rollBackTo(0);
        }
        end();
    }

    /** Rolls back because a statement demands that. The client ends the next transaction if it does not want one. */
    void restart() {
        if (isOpen) {
            discard();
            begin();
        }
    }

    private void end() {
        if (depth > 0) {
            backend.release(0);
        }
        depth = 0;
        isOpen = false;
        backend.transactionEnded();
        memory.endTransaction();
    }

    void requireOpen() throws IOException {
        if (!isOpen) {
            throw new IOException("No transaction is open.");
        }
    }

    private void requireSavepoint(int savepoint) throws IOException {
        if (savepoint < 0 || savepoint >= depth) {
            throw new IOException("The transaction has no savepoint " + savepoint + ".");
        }
    }
}
