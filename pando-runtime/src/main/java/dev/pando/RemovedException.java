package dev.pando;

/**
 * A committed membership change removed this member from its cluster. Its data cannot be reused; join as a new member.
 *
 * @apiNote Application API.
 */
public final class RemovedException extends RaftException {
    private static final long serialVersionUID = 1L;

    public RemovedException(String message) {
        super(message, false);
    }

    public RemovedException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
