package dev.pando.transport.codec;

/** Thrown when bytes are not a valid frame. The message says what is wrong. */
public final class WireFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    public WireFormatException(String message) {
        super(message);
    }

    public WireFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
