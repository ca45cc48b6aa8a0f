package dev.pando.storage.store;

import dev.pando.storage.StorageException;
import java.nio.file.Path;

/**
 * Thrown when stored data is intact but was written by a newer version, in a form that this member does not support.
 * Nothing has been changed.
 */
public final class UnknownFormatException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** @param known the newest format version that this version of Pando supports */
    public UnknownFormatException(Path file, String format, int known) {
        super(file + " has format version " + format + ", but this version of Pando supports only "
                + (known == 1 ? "format 1" : "formats 1 to " + known)
                + ". The file was written by a newer version of Pando. Run that version or a newer one.");
    }

    /** @param what the message: where the data is, what is unsupported, and what to do */
    public UnknownFormatException(String what) {
        super(what);
    }
}
