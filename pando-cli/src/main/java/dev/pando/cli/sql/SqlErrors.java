package dev.pando.cli.sql;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import java.sql.SQLException;
import org.sqlite.SQLiteException;

/** Gives the driver's errors the CLI's exit codes, and remedies for a user of the shell. */
final class SqlErrors {
    private static final String CONFLICT = "40001";
    private static final String CANCELLED = "57014";
    private static final String UNKNOWN_OUTCOME = "08007";

    private SqlErrors() {}

    static boolean endsConnection(SQLException error) {
        return String.valueOf(error.getSQLState()).startsWith("08");
    }

    /** Returns whether the driver may repeat this error for all later statements of the transaction. */
    static boolean mayFailTransaction(SQLException error) {
        return CONFLICT.equals(error.getSQLState()) || CANCELLED.equals(error.getSQLState());
    }

    static boolean isUnknownOutcome(SQLException error) {
        return UNKNOWN_OUTCOME.equals(error.getSQLState());
    }

    /** @param mayWrite whether {@code --write} was given */
    static CommandException of(SQLException error, boolean mayWrite) {
        String message = String.valueOf(error.getMessage());
        return switch (String.valueOf(error.getSQLState())) {
            case "25006" ->
                new CommandException(
                        ExitCode.USAGE,
                        mayWrite ? message : "The statement writes, so it was not run. To allow that, add --write.",
                        error);
            case "08001" -> new CommandException(ExitCode.UNREACHABLE, message, error);
            case "08003", "08006" ->
                new CommandException(ExitCode.UNREACHABLE, "The statement was not done. " + message, error);
            case UNKNOWN_OUTCOME ->
                new CommandException(
                        ExitCode.UNKNOWN,
                        "The outcome is unknown, so check the data before you retry. " + message,
                        error);
            case "28000", "42501" -> new CommandException(ExitCode.ACCESS_DENIED, message, error);
            case "42000" -> new CommandException(ExitCode.USAGE, message, error);
            case CANCELLED ->
                new CommandException(
                        ExitCode.FAILED, error instanceof SQLiteException ? Cancellation.MESSAGE : message, error);
            default -> new CommandException(ExitCode.FAILED, message, error);
        };
    }
}
