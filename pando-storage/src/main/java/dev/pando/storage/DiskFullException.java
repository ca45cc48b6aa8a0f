package dev.pando.storage;

import java.io.IOException;

/**
 * Thrown when a {@link Disk} has no space for a write. Previously written data is unaffected.
 *
 * @apiNote Extension point.
 */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message) {
        super(message);
    }

    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
