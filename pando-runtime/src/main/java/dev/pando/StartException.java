package dev.pando;

/**
 * The member could not be started. The message gives the reason and the remedy.
 *
 * @apiNote Application API.
 */
public final class StartException extends RaftException {
    private static final long serialVersionUID = 1L;

    public StartException(String message) {
        super(message, false);
    }

    public StartException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
