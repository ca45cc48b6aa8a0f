package dev.pando.jdbc.internal.connection;

import dev.pando.ClosedException;
import dev.pando.CommandRejectedException;
import dev.pando.EntryTooLargeException;
import dev.pando.HandlerFailedException;
import dev.pando.NotDoneException;
import dev.pando.OverloadedException;
import dev.pando.Readiness;
import dev.pando.jdbc.internal.transaction.Failure;
import dev.pando.jdbc.internal.transaction.TrackedTransaction;
import dev.pando.runtime.bootstrap.NoNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;

/**
 * Gives errors the standard SQLStates, by which pools and frameworks translate them. Stateless.
 *
 * <p>HikariCP discards a connection after an error of class 08 or with the state 0A000, and its version 5 also after
 * any {@link java.sql.SQLTimeoutException}. The driver uses only class 08, and only once no transaction is left. Spring
 * retries the errors of class 40, so those are never permanent.
 */
public final class Errors {
    static final String CANCELLED = "The statement was cancelled.";

    private static final String CONFLICT = "40001";
    private static final String STOPPED = "57014";
    private static final String CLOSED = "08003";
    private static final String UNAVAILABLE = "08006";
    private static final String UNKNOWN = "08007";
    private static final String PARTLY_DONE = "HY000";
    private static final String NOT_ALLOWED = "42000";
    private static final String FILE_FAILED = "58030";
    private static final String RESULT_ENDED = "24000";

    private Errors() {}

    /** Returns the form in which the application receives an error, which is that of {@link SqliteErrors}. */
    static SQLException translate(SQLException error, CallLimits limits) {
        if (error instanceof BatchUpdateException batch && batch.getCause() instanceof SQLException failed) {
            SQLException cause = translate(failed, limits);
            String message = String.valueOf(batch.getMessage())
                    .replace(String.valueOf(failed.getMessage()), String.valueOf(cause.getMessage()));
            boolean isOfDriver = isConflict(cause) || isStopOrOutage(cause);
            int code = isOfDriver ? cause.getErrorCode() : batch.getErrorCode(); // sqlite-jdbc's is 0
            BatchUpdateException translated =
                    new BatchUpdateException(message, cause.getSQLState(), code, batch.getUpdateCounts(), cause);
            translated.setNextException(cause);
            return translated;
        }
        if ("0A000".equals(error.getSQLState())) {
            return notAllowed(String.valueOf(error.getMessage()), /* cause= */ null);
        }
        if (!(error instanceof SQLiteException sqlite)) {
            return SqliteErrors.counterpartOf(error);
        }
        if (sqlite.getErrorCode() == Codes.SQLITE_INTERRUPT) {
            return SqliteErrors.counterpartOf(Objects.requireNonNullElseGet(limits.stopError(), Errors::cancelled));
        }
        return SqliteErrors.withState(sqlite, stateOf(sqlite));
    }

    private static String stateOf(SQLiteException error) {
        return switch (error.getErrorCode()) {
            case Codes.SQLITE_CONSTRAINT -> stateOfConstraint(error.getResultCode());
            case Codes.SQLITE_MISMATCH -> "22000";
            case Codes.SQLITE_TOOBIG -> "22001";
            case Codes.SQLITE_ERROR -> "42000";
            default -> "HY000";
        };
    }

    private static String stateOfConstraint(SQLiteErrorCode constraint) {
        return switch (constraint) {
            case SQLITE_CONSTRAINT_UNIQUE, SQLITE_CONSTRAINT_PRIMARYKEY, SQLITE_CONSTRAINT_ROWID -> "23505";
            case SQLITE_CONSTRAINT_NOTNULL -> "23502";
            case SQLITE_CONSTRAINT_FOREIGNKEY -> "23503";
            case SQLITE_CONSTRAINT_CHECK -> "23514";
            default -> "23000";
        };
    }

    /** An error must not claim that its call has changed nothing, if the call has committed earlier statements. */
    static SQLException afterCommits(SQLException error, int commits) {
        boolean invitesRetry = isConflict(error) || (isStopOrOutage(error) && !UNKNOWN.equals(error.getSQLState()));
        if (!invitesRetry) {
            return error;
        }
        int[] counts = error instanceof BatchUpdateException batch ? batch.getUpdateCounts() : countsOfScript(commits);
        String message = "The call has made its first " + commits + " commits, so do not repeat all of it. The next"
                + " statement has failed. " + error.getMessage();
        return new BatchUpdateException(message, PARTLY_DONE, error.getErrorCode(), counts, error);
    }

    private static int[] countsOfScript(int commits) {
        int[] counts = new int[commits];
        Arrays.fill(counts, Statement.SUCCESS_NO_INFO);
        return counts;
    }

    /** Returns the error for a wait that has ended a transaction. If that is in doubt, its connection is closed. */
    static SQLException ofWait(TrackedTransaction transaction, Failure failure, CallLimits limits, LocalView view) {
        SQLException error = of(failure, transaction.cause(), limits, view);
        if (transaction.state() != TrackedTransaction.State.IN_DOUBT) {
            return error;
        }
        SQLException unknown = unknownOutcome(String.valueOf(error.getMessage()), transaction.cause());
        limits.closeFor(unknown);
        return unknown;
    }

    public static SQLException unknownOutcome(String reason, @Nullable Throwable cause) {
        return new SQLNonTransientConnectionException(
                "The transaction may or may not be committed. " + reason, UNKNOWN, cause);
    }

    /** Returns the error of a client whose session has ended, and whose open transaction has had no effect. */
    public static SQLException lostSession(String reason) {
        return new SQLTransientConnectionException(
                "The connection has ended, and any open transaction is rolled back. Open a new connection. " + reason,
                UNAVAILABLE);
    }

    /** Returns the error for a failed wait. As JDBC demands, a network timeout closes the connection. */
    static SQLException of(Failure failure, @Nullable Throwable cause, CallLimits limits, LocalView view) {
        return switch (failure) {
            case BUSY -> busy(view.lock().holdingMember());
            case OWN_THREAD ->
                new SQLException(
                        "The database is locked by another connection's open transaction on this same thread, so"
                                + " waiting would never end. Commit that transaction first, or use its connection.",
                        "55006",
                        Codes.SQLITE_BUSY);
            case INTERRUPTED -> new SQLException("The thread was interrupted while the statement waited.", STOPPED);
            case CANCELLED -> limits.cancellation();
            case QUERY_TIMEOUT -> queryTimeout(limits.queryTimeoutSeconds());
            case NETWORK_TIMEOUT -> limits.closeForNetworkTimeout();
            case OUTAGE -> unavailable("The cluster has not responded.", view.readiness(), /* cause= */ null);
            case STOPPED -> new SQLNonTransientConnectionException("The member has stopped.", UNAVAILABLE);
            case COMMAND_FAILED -> ofMember(Objects.requireNonNull(cause), view.readiness());
            case LOST_COMMIT ->
                conflict("The transaction has seen another one's commit, which has failed since. Do not act on its"
                        + " results, and run it again.");
            case LOST_MIGRATION_LOCK ->
                conflict("This process has lost the write lock during a migration, and another one has written since."
                        + " Run the migration again.");
        };
    }

    static SQLException networkTimeout(int timeoutMs) {
        return new SQLTransientConnectionException(
                "The cluster has not responded within the network timeout of " + timeoutMs + " ms.", UNAVAILABLE);
    }

    private static SQLException busy(String holdingMember) {
        boolean isNamed = !holdingMember.isEmpty() && !holdingMember.equals(NoNetwork.ADDRESS);
        String holder = isNamed ? "a transaction on " + holdingMember : "other writers";
        return conflict("The database is locked by " + holder + ", and the timeout for the lock has passed.");
    }

    /** Returns the error of a transaction that has changed nothing, and may succeed if it is run again. */
    public static SQLTransactionRollbackException conflict(String message) {
        return new SQLTransactionRollbackException(message, CONFLICT, Codes.SQLITE_BUSY);
    }

    static SQLTransactionRollbackException outdatedReads() {
        String message =
                "The transaction's results may be outdated, so it was rolled back. Run it again. It read without"
                        + " the write lock, or lost that lock, for example after a pause longer than the option lease.";
        return new SQLTransactionRollbackException(message, CONFLICT, SQLiteErrorCode.SQLITE_BUSY_SNAPSHOT.code);
    }

    static boolean isConflict(SQLException error) {
        return CONFLICT.equals(error.getSQLState());
    }

    /** Returns whether a call was cancelled or has timed out, or the cluster is unavailable. */
    static boolean isStopOrOutage(SQLException error) {
        return isStop(error) || isOfConnection(error);
    }

    static boolean isStop(SQLException error) {
        return STOPPED.equals(error.getSQLState());
    }

    static boolean isOfConnection(SQLException error) {
        return String.valueOf(error.getSQLState()).startsWith("08");
    }

    /** Returns the error for an exception of the member or its store, in a call that has changed nothing. */
    static SQLException ofMember(Throwable cause, Readiness readiness) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof HandlerFailedException) {
            return new SQLNonTransientException(message, "58000", cause);
        }
        if (cause instanceof EntryTooLargeException) {
            return new SQLNonTransientException(message + " The driver's option is max-entry-size.", "54000", cause);
        }
        if (cause instanceof CommandRejectedException) {
            return notAllowed(message, cause);
        }
        if (cause instanceof OverloadedException || (cause instanceof NotDoneException && readiness.isReady())) {
            return new SQLTransactionRollbackException(message, CONFLICT, Codes.SQLITE_BUSY, cause);
        }
        return unavailable(message, readiness, cause);
    }

    private static SQLException unavailable(String failure, Readiness readiness, @Nullable Throwable cause) {
        String message = failure.contains(readiness.reason()) ? failure : failure + " " + readiness.reason();
        boolean isPermanent = readiness.state() == Readiness.State.STOPPED
                || readiness.state() == Readiness.State.HALTED
                || cause instanceof ClosedException;
        return isPermanent
                ? new SQLNonTransientConnectionException(message, UNAVAILABLE, cause)
                : new SQLTransientConnectionException(message, UNAVAILABLE, cause);
    }

    private static SQLException notAllowed(String message, @Nullable Throwable cause) {
        return new SQLFeatureNotSupportedException(message, NOT_ALLOWED, cause);
    }

    static SQLException ofResultFile(Path directory, IOException cause) {
        return new SQLException(
                "The result needs a temporary file in " + directory + ", which has failed: " + cause.getMessage()
                        + " Free disk space, or return fewer rows.",
                FILE_FAILED,
                cause);
    }

    public static SQLException outOfMemory(OutOfMemoryError cause) {
        return new SQLNonTransientException(
                "The heap is too small for the statement, so its transaction was rolled back. Each value must fit the"
                        + " heap five times. Raise -Xmx, or store the value in parts.",
                "53200",
                cause);
    }

    static SQLException immovable(String temporaryTable) {
        return notAllowed(
                "A transaction that writes to the database cannot use temporary tables while " + temporaryTable
                        + " exists. Pando cannot copy one that has AUTOINCREMENT, belongs to a full-text or spatial"
                        + " index, or has invalid text or a row whose parent is later or missing. Change that table, or"
                        + " use an ordinary one.",
                /* cause= */ null);
    }

    static SQLException ambiguousTrigger(String trigger, String table) {
        return notAllowed(
                "Pando cannot copy the temporary trigger " + trigger + ", because a later temporary table hides "
                        + table + ". Create the trigger with ON main." + table + ".",
                /* cause= */ null);
    }

    static SQLException lostTemporaryTables() {
        return new SQLNonTransientConnectionException(
                "The connection has lost its temporary tables, because the member has stopped or has replaced its"
                        + " database, or a transaction was idle for 5 minutes. Open a new connection.",
                UNAVAILABLE);
    }

    static boolean isOfResultFile(SQLException error) {
        return FILE_FAILED.equals(error.getSQLState());
    }

    public static SQLException endedResult(String reason) {
        return new SQLException(
                "The rest of this large result is gone, because " + reason
                        + ". Read it earlier, or run its query again.",
                RESULT_ENDED);
    }

    static SQLException cancelled() {
        return new SQLException(CANCELLED, STOPPED, Codes.SQLITE_INTERRUPT);
    }

    static SQLException queryTimeout(int seconds) {
        return new SQLException("The statement has passed its query timeout of " + seconds + " s.", STOPPED);
    }

    static SQLException statementTimeout(long timeoutMs) {
        return new SQLException(
                "The statement has run for more than " + timeoutMs + " ms, so its transaction was rolled back. Work in"
                        + " smaller steps, or raise statement-timeout.",
                STOPPED);
    }

    /** Returns the error of a call that has changed nothing, because its connection is being closed. */
    static SQLException closed(SQLException cause) {
        return new SQLNonTransientConnectionException(cause.getMessage(), CLOSED, cause);
    }

    /** Returns why the member has ended a client's session, if that has stopped a call. Otherwise returns the error. */
    public static SQLException forClient(SQLException error, CallLimits limits) {
        SQLException closedBy = limits.closedBy();
        boolean wasStopped = isStop(error)
                || CLOSED.equals(error.getSQLState())
                || (error instanceof SQLiteException && error.getErrorCode() == Codes.SQLITE_INTERRUPT);
        return closedBy != null && wasStopped ? closedBy : error;
    }

    /** SQLite keeps a transaction after some failed commits, so the message says that this one is gone. */
    static SQLException failedCommit(SQLException error) {
        String message = "The commit has failed, and the whole transaction is rolled back. " + error.getMessage();
        return switch (String.valueOf(error.getSQLState())) {
            case CONFLICT -> new SQLTransactionRollbackException(message, CONFLICT, error.getErrorCode(), error);
            case STOPPED -> new SQLException(message, STOPPED, error.getErrorCode(), error);
            case NOT_ALLOWED -> notAllowed(message, error);
            default -> error;
        };
    }

    /** A pool resets a connection only if its rollback succeeds, so a failed rollback must make it discard that one. */
    public static SQLException failedRollback(SQLException cause) {
        return new SQLTransientConnectionException(
                "The transaction is rolled back, but its results may be wrong. " + cause.getMessage(),
                UNAVAILABLE,
                cause);
    }

    static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
    }
}
