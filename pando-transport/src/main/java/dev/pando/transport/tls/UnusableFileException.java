package dev.pando.transport.tls;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a TLS file or an {@code SSLContext} is unusable. The message names the file, the problem and the remedy,
 * and never contains key material or a password.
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
