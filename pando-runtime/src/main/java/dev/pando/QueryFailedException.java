package dev.pando;

/**
 * A query or its codec failed with something that the caller cannot receive as it is. The message names its class and
 * message. The state machine keeps running. This exception replaces:
 *
 * <ul>
 *   <li>an {@link Error}, such as {@link StackOverflowError}, or a checked exception;
 *   <li>a {@link java.util.concurrent.CancellationException} or {@link java.util.concurrent.CompletionException},
 *       which a future would not report as a failure of its own;
 *   <li>for a client, a failure of the member's codec, and an exception whose class is neither Pando's nor a common one
 *       of the JDK (see {@link PandoClient#machine}).
 * </ul>
 *
 * <p>The original is the cause, if it was thrown in the caller's process.
 *
 * @apiNote Application API.
 */
public final class QueryFailedException extends NotDoneException {
    private static final long serialVersionUID = 1L;

    public QueryFailedException(String message) {
        super(message);
    }

    public QueryFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
