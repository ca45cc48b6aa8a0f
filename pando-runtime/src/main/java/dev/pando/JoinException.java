package dev.pando;

/**
 * The member could not join within the join timeout, or the cluster rejected it. Retrying with the same data directory
 * is safe.
 *
 * @apiNote Application API.
 */
public final class JoinException extends RaftException {
    private static final long serialVersionUID = 1L;

    public JoinException(String message) {
        super(message, true);
    }

    public JoinException(String message, Throwable cause) {
        super(message, cause, true);
    }
}
