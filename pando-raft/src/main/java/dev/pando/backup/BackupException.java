package dev.pando.backup;

import java.io.IOException;

/** Thrown when a file is not a backup, or is a backup that cannot be read. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    BackupException(String message) {
        super(message);
    }

    BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
