package dev.pando;

/**
 * The data directory cannot be used as requested, and was not modified. The message gives the problem and the remedy.
 *
 * @apiNote Application API.
 */
public final class InvalidDataException extends RaftException {
    private static final long serialVersionUID = 1L;

    public InvalidDataException(String message) {
        super(message, false);
    }

    public InvalidDataException(String message, Throwable cause) {
        super(message, cause, false);
    }
}
