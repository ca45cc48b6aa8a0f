package dev.pando.core.entry;

/**
 * Thrown when a record passes its checksum but uses a feature unknown to this version. The record is not corrupt: a
 * newer version wrote it.
 */
public final class UnknownEntryException extends InvalidEntryException {
    private static final long serialVersionUID = 1L;

    UnknownEntryException(String message) {
        super(message);
    }
}
