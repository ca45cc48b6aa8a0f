package dev.pando.core.entry;

/**
 * Thrown when an encoded log entry passes its checksum but uses a feature unknown to this version. The entry is not
 * corrupt: a newer version wrote it.
 */
public final class UnknownEntryException extends InvalidEntryException {
    private static final long serialVersionUID = 1L;

    UnknownEntryException(String message) {
        super(message);
    }
}
