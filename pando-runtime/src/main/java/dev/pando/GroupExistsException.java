package dev.pando;

/**
 * A group with this name already exists. Nothing has changed. Use the existing group, or choose another name. A client
 * throws this if the name was started twice; delete one of the two clusters then.
 *
 * @apiNote Application API.
 */
public final class GroupExistsException extends NotDoneException {
    private static final long serialVersionUID = 1L;

    public GroupExistsException(String message) {
        super(message);
    }
}
