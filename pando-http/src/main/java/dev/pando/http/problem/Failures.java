package dev.pando.http.problem;

/** Describes exceptions in error messages. */
public final class Failures {
    private Failures() {}

    /** Returns the exception's message, or its class name if it has none. */
    public static String messageOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null || message.isBlank() ? failure.getClass().getName() : message;
    }
}
