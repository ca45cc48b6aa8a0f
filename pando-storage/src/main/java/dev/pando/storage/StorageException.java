package dev.pando.storage;

import java.io.IOException;

/**
 * Thrown when the storage cannot be used in its current state. The message says what is wrong, where, and what to do.
 *
 * @apiNote Extension point.
 */
public class StorageException extends IOException {
    private static final long serialVersionUID = 1L;

    public StorageException(String message) {
        super(message);
    }

    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }
}
