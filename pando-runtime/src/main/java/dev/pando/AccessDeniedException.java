package dev.pando;

/**
 * The server rejected the request because the caller lacks a role, which the message names. The request did not take
 * effect. A retry fails in the same way until the access policy changes.
 *
 * @apiNote Application API.
 */
public final class AccessDeniedException extends NotDoneException {
    private static final long serialVersionUID = 1L;

    public AccessDeniedException(String message) {
        super(message);
    }

    public AccessDeniedException(String message, Throwable cause) {
        super(message, cause);
    }
}
