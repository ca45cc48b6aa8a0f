package dev.pando.internal;

import dev.pando.ClosedException;
import dev.pando.RaftException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes exceptions in error messages. */
public final class Failures {
    /** The problem that a member with a full disk reports. Clients recognize it, so it must never change. */
    public static final String DISK_FULL = "This member's disk is full. Free some space.";

    private Failures() {}

    /** Returns the exception's message, or its class name if it has none. */
    public static String messageOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getName() : message;
    }

    /**
     * Appends the failure that stopped a member or client to a message.
     *
     * @param reason the failure, possibly wrapped in {@link ClosedException}s. Null, or a {@link ClosedException}
     *     without a cause, means a normal close and adds nothing
     */
    public static String withStopCause(String message, @Nullable Throwable reason) {
        Throwable cause = reason;
        while (cause instanceof ClosedException) {
            cause = cause.getCause();
        }
        if (cause == null) {
            return message;
        }
        String text = cause instanceof RaftException ? messageOf(cause) : cause.toString();
        return message + " Cause: " + sentence(text);
    }

    /** Returns the exception for a call that a stopped member rejects; see {@link #withStopCause}. */
    public static ClosedException closed(String message, @Nullable Throwable reason) {
        return reason == null
                ? new ClosedException(message)
                : new ClosedException(withStopCause(message, reason), reason);
    }

    /**
     * Runs application code that declares no checked exception. Other JVM languages can throw one anyway; it is wrapped,
     * so that an {@code IOException} is not taken for a failure of the member's disk.
     */
    public static <T extends @Nullable Object> T callApplication(Supplier<T> code) {
        try {
            return code.get();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new UndeclaredThrowableException(e, "The application's code threw " + e);
        }
    }

    /** Passes a task's failure to its loop's handler. Never throws, because the loop would stall permanently. */
    public static void report(Throwable failure, Consumer<Throwable> onFailure) {
        try {
            onFailure.accept(failure);
        } catch (Throwable another) {
            if (!another.equals(failure)) { // a handler may rethrow
                failure.addSuppressed(another);
            }
        }
    }

    /** Returns the exception that a future failed with, without the wrapper that a dependent future adds. */
    public static RuntimeException unchecked(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
    }

    /** Ends a text with a period. An application's exception message may lack one. */
    public static String sentence(String text) {
        return text.endsWith(".") ? text : text + ".";
    }
}
