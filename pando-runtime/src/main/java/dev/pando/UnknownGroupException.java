package dev.pando;

/**
 * No host that was asked has a replica of the group. Nothing has changed. Check the name, or start the group.
 *
 * @apiNote Application API.
 */
public final class UnknownGroupException extends NotDoneException {
    private static final long serialVersionUID = 1L;

    public UnknownGroupException(String message) {
        super(message);
    }
}
