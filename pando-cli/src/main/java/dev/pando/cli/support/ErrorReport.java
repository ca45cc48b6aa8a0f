package dev.pando.cli.support;

import dev.pando.ClosedException;
import dev.pando.MachineHaltedException;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.QuotaExceededException;
import dev.pando.RaftException;
import dev.pando.RemovedException;
import dev.pando.StorageFailedException;
import dev.pando.internal.FailureCause;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * An error as it is reported to the user.
 *
 * @param exitCode the process's exit code
 * @param message a single line
 */
public record ErrorReport(ExitCode exitCode, String message) {

    /** Builds the report for an error, unwrapping it first. */
    public static ErrorReport of(Throwable error) {
        Throwable cause = unwrapped(error);
        return new ErrorReport(exitCode(cause), oneLine(message(cause)));
    }

    /** Returns an exception that fails a command with this error, followed by its consequence. */
    public CommandException toException(String consequence) {
        return new CommandException(exitCode, message + "; " + consequence);
    }

    /** Strips the wrapper exceptions that futures and streams add. */
    public static Throwable unwrapped(Throwable error) {
        Throwable at = error;
        while (at instanceof CompletionException
                || at instanceof ExecutionException
                || at instanceof UncheckedIOException) {
            Throwable cause = at.getCause();
            if (cause == null) {
                break;
            }
            at = cause;
        }
        return at;
    }

    private static ExitCode exitCode(Throwable error) {
        if (error instanceof CommandException command) {
            return command.exitCode();
        }
        if (error instanceof ClosedException && error.getCause() instanceof RaftException cause) {
            return exitCode(cause);
        }
        // A command for a halted state machine is in the log, and takes effect when the state machine resumes.
        if (error instanceof OutcomeUnknownException || error instanceof MachineHaltedException) {
            return ExitCode.UNKNOWN;
        }
        if (error instanceof dev.pando.AccessDeniedException) {
            return ExitCode.ACCESS_DENIED;
        }
        if (error instanceof NoLeaderException) {
            return ExitCode.UNREACHABLE;
        }
        if (error instanceof QuotaExceededException) {
            return ExitCode.QUOTA_EXCEEDED;
        }
        if (error instanceof RemovedException || FailureCause.is(error, FailureCause.Kind.MEMBER_REMOVED)) {
            return ExitCode.REMOVED;
        }
        if (FailureCause.is(error, FailureCause.Kind.DUPLICATE)
                || FailureCause.is(error, FailureCause.Kind.SECOND_HISTORY)) {
            return ExitCode.QUARANTINED;
        }
        if (error instanceof StorageFailedException) {
            return error.getCause() instanceof CorruptLogException ? ExitCode.DAMAGED : ExitCode.STORAGE;
        }
        return error instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.FAILED;
    }

    private static String message(Throwable error) {
        String message = error.getMessage();
        if (error instanceof IOException io) {
            return ioMessage(io);
        }
        if (error instanceof QuotaExceededException) {
            return message + " `pando quota` shows and changes the limit. Raise it only as far as the heap allows.";
        }
        if (message != null && hasUserMessage(error)) {
            return message;
        }
        return "unexpected error: " + error + "; run the command again with --verbose for a stack trace";
    }

    /** Returns whether the exception's message is written for users. Any other exception indicates a bug. */
    private static boolean hasUserMessage(Throwable error) {
        return error instanceof CommandException
                || error instanceof RaftException
                || error instanceof IllegalArgumentException;
    }

    private static String ioMessage(IOException error) {
        if (error instanceof NoSuchFileException missing) {
            return missing.getFile() + " does not exist; give an existing file, or - for standard input";
        }
        if (error instanceof AccessDeniedException denied) {
            return denied.getFile() + " cannot be accessed; check its permissions";
        }
        if (error instanceof FileSystemException file && file.getReason() != null) {
            return file.getFile() + ": " + file.getReason();
        }
        String message = error.getMessage();
        return message == null ? error.toString() : "I/O error: " + message;
    }

    private static String oneLine(String message) {
        return TerminalText.escape(message.strip().replaceAll("\\s*\\R\\s*", " "));
    }
}
