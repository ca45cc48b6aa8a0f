package dev.pando.backup;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a file is not a backup, or is a backup that cannot be read. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isTooNew;

    BackupException(String message) {
        this(message, null, false);
    }

    BackupException(String message, @Nullable Throwable cause, boolean isTooNew) {
        super(message, cause);
        this.isTooNew = isTooNew;
    }

    /** Returns whether the backup needs a newer version, and so may be intact. */
    public boolean isTooNew() {
        return isTooNew;
    }
}
