package dev.pando;

/**
 * The operation was started, but its outcome was not reported in time. It may have taken effect or may still do so, at
 * most once.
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
