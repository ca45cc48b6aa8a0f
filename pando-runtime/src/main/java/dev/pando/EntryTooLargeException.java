package dev.pando;

/**
 * A payload exceeds a member's maximum entry size. Split the payload, or raise {@link RaftOptions#maxEntryBytes} on
 * all members, in a rolling restart.
 *
 * @apiNote Application API.
 */
public final class EntryTooLargeException extends RaftException {
    private static final long serialVersionUID = 1L;

    public EntryTooLargeException(String message) {
        super(message, false);
    }

    public EntryTooLargeException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
