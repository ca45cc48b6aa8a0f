package dev.pando;

/**
 * No leader responded within the timeout. Retry; if the error persists, check that a majority of the voters is running.
 * A read also fails this way if its member has not applied enough of the log in time. The message then says so.
 *
 * @apiNote Application API.
 */
public final class NoLeaderException extends RaftException {
    private static final long serialVersionUID = 1L;

    public NoLeaderException(String message) {
        super(message, false);
    }

    public NoLeaderException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
