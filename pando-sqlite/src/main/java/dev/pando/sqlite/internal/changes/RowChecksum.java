package dev.pando.sqlite.internal.changes;

/**
 * A checksum of the rows that a statement has changed, with which a member compares its result with the leader's.
 *
 * @param isSampled whether so many rows changed that the checksum covers all keys, but only a sample of the values
 */
public record RowChecksum(int value, boolean isSampled) {
    public static final RowChecksum OF_NO_ROWS = new RowChecksum(0, /* isSampled= */ false);
}
