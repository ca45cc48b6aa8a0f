package dev.pando.jdbc.internal.connection;

import dev.pando.storage.DiskFullException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Gives an error the class, result code and message that it has in plain sqlite-jdbc, beside its SQLState. Stateless.
 *
 * <p>An error gets this form only as it leaves the driver. Inside, a {@link SQLiteException} always comes from SQLite,
 * so one with the code of a lock or a full disk counts as a fault of this member.
 */
final class SqliteErrors {
    private static final String LOCKED = "database is locked";

    private SqliteErrors() {}

    /** Adds the SQLState, which sqlite-jdbc leaves null. */
    private static final class SQLiteStateException extends SQLiteException {
        private static final long serialVersionUID = 1;

        private final String state;

        SQLiteStateException(String message, SQLiteErrorCode code, String state) {
            super(message, code);
            this.state = state;
        }

        @Override
        public String getSQLState() {
            return state;
        }
    }

    /** Returns an error of SQLite with a SQLState. */
    static SQLException withState(SQLiteException error, String state) {
        String message = String.valueOf(error.getMessage());
        SQLException stated = new SQLiteStateException(message, error.getResultCode(), state);
        stated.initCause(error);
        return stated;
    }

    /** Returns SQLite's counterpart of one of the driver's own errors, or that error itself if it has none. */
    static SQLException counterpartOf(SQLException error) {
        if (error instanceof SQLiteException) {
            return error;
        }
        if (Errors.isConflict(error)) {
            boolean isOutdated = hasInChain(error, SqliteErrors::isOutdated);
            return explained(
                    isOutdated ? SQLiteErrorCode.SQLITE_BUSY_SNAPSHOT : SQLiteErrorCode.SQLITE_BUSY, LOCKED, error);
        }
        if (Errors.isStop(error)) {
            return Errors.CANCELLED.equals(error.getMessage())
                    ? exact(SQLiteErrorCode.SQLITE_INTERRUPT, "interrupted", error)
                    : explained(SQLiteErrorCode.SQLITE_INTERRUPT, "interrupted", error);
        }
        if (hasInChain(error, SqliteErrors::isDiskFull) && !Errors.isOfConnection(error)) {
            return explained(SQLiteErrorCode.SQLITE_FULL, "database or disk is full", error);
        }
        return switch (error.getErrorCode()) {
            case Codes.SQLITE_BUSY -> explained(SQLiteErrorCode.SQLITE_BUSY, LOCKED, error);
            case Codes.SQLITE_READONLY ->
                exact(SQLiteErrorCode.SQLITE_READONLY, "attempt to write a readonly database", error);
            default -> error;
        };
    }

    private static boolean hasInChain(Throwable error, Predicate<Throwable> test) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause).anyMatch(test);
    }

    private static boolean isOutdated(Throwable error) {
        return error instanceof SQLException sql && sql.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY_SNAPSHOT.code;
    }

    private static boolean isDiskFull(Throwable error) {
        return error instanceof DiskFullException
                || (error instanceof SQLException sql && "53100".equals(sql.getSQLState()));
    }

    /** Returns an error with SQLite's message alone. */
    private static SQLException exact(SQLiteErrorCode code, String reason, SQLException own) {
        return replace(own, code, messageOf(code, reason));
    }

    /** Returns an error whose message is SQLite's, followed by the driver's explanation. */
    private static SQLException explained(SQLiteErrorCode code, String reason, SQLException own) {
        return replace(own, code, messageOf(code, reason) + ". " + own.getMessage());
    }

    private static String messageOf(SQLiteErrorCode code, String reason) {
        return String.valueOf(DB.newSQLException(code.code, reason).getMessage());
    }

    private static SQLException replace(SQLException own, SQLiteErrorCode code, String message) {
        String state = Objects.requireNonNullElse(own.getSQLState(), "HY000");
        SQLException error = new SQLiteStateException(message, code, state);
        error.addSuppressed(own); // not as the cause, because applications look for SQLite's error at the root
        return error;
    }
}
