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

    private static final int MAX_CAUSES = 100;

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
        } catch (Throwable thrown) {
            Throwable failure = contained(thrown);
            if (failure instanceof RuntimeException || failure instanceof Error) {
                throw rethrowContained(failure);
            }
            throw new UndeclaredThrowableException(failure, "The application's code threw " + failure);
        }
    }

    /**
     * Returns what application code has thrown, or a substitute if handling it could fail too: if it is neither an
     * exception nor an error, cannot be printed, or is its own cause.
     */
    public static Throwable contained(Throwable thrown) {
        if (!isPrintable(thrown, 0)) {
            return new IllegalStateException(
                    "The application's code threw " + thrown.getClass().getName() + ", which cannot be printed.");
        }
        return thrown instanceof Exception || thrown instanceof Error
                ? thrown
                : new UndeclaredThrowableException(thrown, "The application's code threw " + thrown);
    }

    private static boolean isPrintable(Throwable thrown, int depth) {
        try {
            String unused = thrown.toString() + thrown.getMessage();
            Throwable cause = thrown.getCause();
            return cause == null || (depth < MAX_CAUSES && isPrintable(cause, depth + 1));
        } catch (Throwable another) {
            return thrown instanceof OutOfMemoryError; // which must stay fatal
        }
    }

    /** Like {@code toString()}, for what application code has thrown. */
    public static String describe(Throwable thrown) {
        return contained(thrown).toString();
    }

    /** Throws the {@link #contained} failure, even if it is checked. The result type allows a throw statement. */
    @SuppressWarnings("unchecked") // the cast is erased, which is its purpose
    public static <E extends Throwable> RuntimeException rethrowContained(Throwable thrown) throws E {
        throw (E) contained(thrown);
    }

    /** Passes a task's failure to its loop's handler. Never throws, because the loop would stall permanently. */
    public static void report(Throwable failure, Consumer<Throwable> onFailure) {
        try {
            onFailure.accept(contained(failure));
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
