package dev.pando.transport.tls;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a certificate, key or CA file is unusable. The message names the file, the problem and the remedy, and
 * never contains key material.
 */
public final class UnusableFileException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableFileException(String message) {
        super(message);
    }

    UnusableFileException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
