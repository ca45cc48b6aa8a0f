package dev.pando;

/**
 * The member, listener or client is closed, so the operation was not started. If the member stopped on its own, the
 * cause gives the reason.
 *
 * @apiNote Application API.
 */
public final class ClosedException extends RaftException {
    private static final long serialVersionUID = 1L;

    public ClosedException(String message) {
        super(message, false);
    }

    public ClosedException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
