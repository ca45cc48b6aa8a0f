package dev.pando.jdbc.internal.connection;

import dev.pando.CommandRejectedException;
import dev.pando.RaftException;
import java.sql.BatchUpdateException;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;

/** Gives errors the standard SQLStates and exception classes, by which pools and frameworks translate them. Stateless. */
final class Errors {
    private Errors() {}

    /** Keeps SQLite's message and code, by which Hibernate's dialect recognizes an error. */
    static SQLException translate(SQLException error) {
        if (error instanceof BatchUpdateException batch && batch.getCause() instanceof SQLException failed) {
            SQLException cause = translate(failed);
            return new BatchUpdateException(
                    batch.getMessage(), cause.getSQLState(), cause.getErrorCode(), batch.getUpdateCounts(), cause);
        }
        if (!(error instanceof SQLiteException sqlite)) {
            return error;
        }
        String message = sqlite.getMessage();
        int code = sqlite.getErrorCode();
        return switch (code) {
            case Codes.SQLITE_CONSTRAINT ->
                new SQLIntegrityConstraintViolationException(message, stateOf(sqlite.getResultCode()), code, error);
            case Codes.SQLITE_MISMATCH -> new SQLDataException(message, "22000", code, error);
            case Codes.SQLITE_TOOBIG -> new SQLDataException(message, "22001", code, error);
            case Codes.SQLITE_INTERRUPT -> new SQLException(message, "57014", code, error);
            case Codes.SQLITE_ERROR -> new SQLSyntaxErrorException(message, "42000", code, error);
            default -> new SQLException(message, "HY000", code, error);
        };
    }

    private static String stateOf(SQLiteErrorCode constraint) {
        return switch (constraint) {
            case SQLITE_CONSTRAINT_UNIQUE, SQLITE_CONSTRAINT_PRIMARYKEY, SQLITE_CONSTRAINT_ROWID -> "23505";
            case SQLITE_CONSTRAINT_NOTNULL -> "23502";
            case SQLITE_CONSTRAINT_FOREIGNKEY -> "23503";
            case SQLITE_CONSTRAINT_CHECK -> "23514";
            default -> "23000";
        };
    }

    /** Returns the error of a transaction that has changed nothing, and may succeed if it is run again. */
    static SQLTransactionRollbackException conflict(String message) {
        return new SQLTransactionRollbackException(message, "40001", Codes.SQLITE_BUSY);
    }

    static SQLTransactionRollbackException outdatedReads() {
        return conflict("The transaction's results may be outdated, so it was rolled back. Run it again. It began as"
                + " read-only, or lost the write lock, for example after a pause longer than the option lease.");
    }

    /** Returns whether a statement was cancelled or has timed out, or the cluster is unavailable. */
    static boolean isStopOrOutage(SQLException error) {
        return "57014".equals(error.getSQLState()) || "08006".equals(error.getSQLState());
    }

    static boolean isConflict(SQLException error) {
        return "40001".equals(error.getSQLState());
    }

    /** Returns the error for a failure of the member or the cluster, in a call that commits nothing. */
    static SQLException unavailable(RuntimeException cause) {
        return unavailable(String.valueOf(cause.getMessage()), cause);
    }

    static SQLException unavailable(String message, @Nullable Throwable cause) {
        if (cause instanceof CommandRejectedException) {
            return new SQLTransactionRollbackException(message, "40000", cause);
        }
        return new SQLTransientConnectionException(message, "08006", cause);
    }

    static SQLException cancelledWait() {
        return new SQLException("The statement was cancelled while it waited for the write lock.", "57014");
    }

    static SQLException interrupted(String awaited, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new SQLException("The thread was interrupted while it waited for " + awaited + ".", "57014", cause);
    }

    /** An application that retries after 40001 must not retry a commit that may have taken effect. */
    static SQLException ofCommit(Throwable cause) {
        boolean isRejected = cause instanceof CommandRejectedException
                || (cause instanceof RaftException raft && !raft.mayHaveTakenEffect());
        String message = String.valueOf(cause.getMessage());
        return isRejected ? unavailable(message, cause) : outcomeUnknown(message, cause);
    }

    static SQLException outcomeUnknown(String reason, Throwable cause) {
        return new SQLNonTransientConnectionException(
                "The transaction may or may not be committed. " + reason, "08007", cause);
    }
}
