package dev.pando;

/**
 * The member stopped because a write or an fsync failed, or because stored data that it needs is corrupt.
 * Unacknowledged appends may or may not be durable. Fix the disk, then resume the member.
 *
 * @apiNote Application API.
 */
public final class StorageFailedException extends RaftException {
    private static final long serialVersionUID = 1L;

    public StorageFailedException(String message) {
        super(message, true);
    }

    public StorageFailedException(String message, Throwable cause) {
        super(message, cause, true);
    }
}
