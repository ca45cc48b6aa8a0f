package dev.pando.storage.store;

import dev.pando.storage.StorageException;
import java.nio.file.Path;

/**
 * Thrown when the disk is too full for a write. Nothing was written, stored data is intact, and the storage stays
 * usable. The call may be retried once space is available.
 */
public final class StorageFullException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** @param bytes the size of the write; 1 if it is unknown */
    public StorageFullException(Path directory, long bytes, Throwable cause) {
        super(
                "The disk of " + directory + " is full"
                        + (bytes > 1 ? ": there is no space for " + bytes + " more bytes" : "")
                        + ". Nothing was written and no data is lost. Free some disk space to continue.",
                cause);
    }
}
