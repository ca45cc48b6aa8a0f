package dev.pando.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when the data directory is already locked, by this process or another.
 *
 * @apiNote Extension point.
 */
public final class DataDirectoryInUseException extends IOException {
    private static final long serialVersionUID = 1L;

    public DataDirectoryInUseException(Path lockFile) {
        super("The data directory is in use by another member: " + lockFile
                + " is locked. Stop that member first. Only one member or tool can use a directory at a time.");
    }

    private DataDirectoryInUseException(String message) {
        super(message);
    }

    /** Creates the exception for the directory of a host, or of one of its replicas. */
    public static DataDirectoryInUseException ofHost(Path lockFile) {
        return new DataDirectoryInUseException("The data directory is in use by a host or an offline tool: " + lockFile
                + " is locked. Stop that process first.");
    }
}
