package dev.pando;

/**
 * A conditional membership change was rejected because the membership ({@link Roster}) has changed since the caller
 * read it. The request had no effect. Read the current roster and request the changes that are still needed.
 *
 * @apiNote Application API.
 */
public final class StaleRosterException extends NotDoneException {
    private static final long serialVersionUID = 1L;

    public StaleRosterException(String message) {
        super(message);
    }
}
