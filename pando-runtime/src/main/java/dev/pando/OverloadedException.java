package dev.pando;

/**
 * Too many operations are pending, so this one was not started. Wait for some to complete, then retry.
 *
 * @apiNote Application API.
 */
public final class OverloadedException extends RaftException {
    private static final long serialVersionUID = 1L;

    public OverloadedException(String message) {
        super(message, false);
    }

    public OverloadedException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
