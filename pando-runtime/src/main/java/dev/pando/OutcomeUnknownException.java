package dev.pando;

/**
 * The operation was started, but its outcome was not reported in time. It may have taken effect or may still do so.
 *
 * <p>Pando applies each call at most once, but a retry is a new call. Check the state before retrying, unless the
 * operation is idempotent or the retry carries the same {@link ClientSession} sequence number.
 *
 * @apiNote Application API.
 */
public final class OutcomeUnknownException extends RaftException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message, true);
    }

    public OutcomeUnknownException(String message, Throwable cause) {
        super(message, cause, true);
    }
}
