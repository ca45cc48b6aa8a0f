package dev.pando.sqlite.internal.changes;

/**
 * Identifies the rows that a statement has changed.
 *
 * @param isSampled whether the statement changed so many rows that the value covers only the keys of most
 */
public record RowChecksum(int value, boolean isSampled) {
    public static final RowChecksum OF_NO_ROWS = new RowChecksum(0, /* isSampled= */ false);
}
