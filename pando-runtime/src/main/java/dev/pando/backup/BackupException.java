package dev.pando.backup;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a file is not a backup, or is a backup that cannot be read. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isUnknownFormat;

    BackupException(String message) {
        this(message, null, false);
    }

    BackupException(String message, @Nullable Throwable cause, boolean isUnknownFormat) {
        super(message, cause);
        this.isUnknownFormat = isUnknownFormat;
    }

    /** Returns whether the file is no backup or needs a newer version, so that nothing is known to be corrupt. */
    public boolean isUnknownFormat() {
        return isUnknownFormat;
    }
}
