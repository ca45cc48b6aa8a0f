package dev.pando.core.entry;

/** Thrown when bytes are not a complete, valid encoding of a log entry. The message says what is wrong. */
public sealed class InvalidEntryException extends Exception permits UnknownEntryException {
    private static final long serialVersionUID = 1L;

    public InvalidEntryException(String message) {
        super(message);
    }
}
