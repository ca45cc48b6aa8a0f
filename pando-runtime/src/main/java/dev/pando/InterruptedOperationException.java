package dev.pando;

/**
 * The thread was interrupted while waiting, and its interrupt status stays set. Nothing was lost; retrying is safe.
 *
 * @apiNote Application API.
 */
public final class InterruptedOperationException extends RaftException {
    private static final long serialVersionUID = 1L;

    public InterruptedOperationException(String message) {
        super(message, false);
    }

    public InterruptedOperationException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
