package dev.pando.service.indexes;

import dev.pando.service.rows.Tree;
import org.jspecify.annotations.Nullable;

/**
 * How the stored entries of an index differ from those that this release's function gives the applied rows. Each member
 * finds that out for itself, and stores none of it. Immutable.
 *
 * @param corrections the changes that would make the stored entries right
 * @param undecodable the keys of the rows that this release cannot decode. Such a row keeps the entry that another
 *     release has stored for it. The value is that entry, or {@link #NO_ENTRY}
 */
public record IndexFindings(Extent extent, Tree corrections, Tree undecodable) {
    /** Shorter than any entry. */
    static final byte[] NO_ENTRY = {0};

    static final IndexFindings NO_DIFFERENCE = new IndexFindings(Extent.LISTED, Tree.EMPTY, Tree.EMPTY);
    static final IndexFindings TOO_MANY = new IndexFindings(Extent.TOO_MANY, Tree.EMPTY, Tree.EMPTY);
    static final IndexFindings UNCHECKED = new IndexFindings(Extent.UNCHECKED, Tree.EMPTY, Tree.EMPTY);

    public enum Extent {
        /** The findings list every difference, so the corrected entries are right. */
        LISTED,
        /** The differences do not fit in memory. The entries must not be read. */
        TOO_MANY,
        /** This release cannot use the table, so no handler reaches the index. */
        UNCHECKED
    }

    /** Returns the stored entry of a row that this release cannot decode; null if none is known. */
    public byte @Nullable [] entryOfUndecodable(byte[] rowKey) {
        byte[] entry = undecodable.get(rowKey);
        return entry == null || entry.length == NO_ENTRY.length ? null : entry;
    }

    /** Returns whether another function has written the entries, and this release cannot correct those of some row. */
    boolean hasUncorrectableRow() {
        return !corrections.isEmpty() && !undecodable.isEmpty();
    }

    long bytes() {
        return corrections.dataBytes() + undecodable.dataBytes();
    }
}
