package dev.pando.service.indexes;

import dev.pando.service.indexes.IndexFindings.Extent;
import dev.pando.service.rows.HeapBudget;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.Tree;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link IndexFindings} of one index up to date. An entry <em>differs</em> if it is either expected or
 * stored, but not both. A change of a row or of an entry therefore <em>flips</em> that entry, and the flips of a
 * correct write cancel out. Beyond the budget, only a checksum of the differences remains, which shows when none is
 * left. Used on the state machine thread.
 */
final class IndexDifferences<K, V> {
    final IndexEntries<K, V> entries;

    private final HeapBudget budget;

    /** The correction of each entry that has begun to differ since {@link #settle}. The findings lack these. */
    private Map<ByteBuffer, Row> flipped = new HashMap<>();

    private IndexFindings findings = IndexFindings.NO_DIFFERENCE;

    /** The last result of {@link #settle}. */
    private IndexFindings settled = findings;

    /**
     * Valid unless the differences {@link #areListed}. The exclusive or of the hashes of all differing entries, and of
     * the keys of all undecodable rows. Such a row expects no entry here.
     */
    private long checksum;

    private long budgetedBytes;

    IndexDifferences(IndexEntries<K, V> entries, HeapBudget budget) {
        this.entries = entries;
        this.budget = budget;
    }

    boolean areListed() {
        return findings.extent() == Extent.LISTED;
    }

    boolean isEmpty() {
        return areListed() && findings.bytes() == 0 && flipped.isEmpty();
    }

    /** @param value null if the row does not decode */
    void onRowAdded(byte[] key, @Nullable V value) {
        if (value != null) {
            flip(entries.entryOfStored(key, value), IndexEntries.VALUE);
        } else if (areListed()) {
            addUndecodable(key);
        } else {
            checksum ^= hashOf(key);
        }
    }

    /** @param value null if the row does not decode */
    void onRowRemoved(byte[] key, @Nullable V value) {
        if (value != null) {
            flip(entries.entryOfStored(key, value), Row.DELETED);
        } else if (areListed()) {
            flip(findings.entryOfUndecodable(key), Row.DELETED);
            setUndecodable(findings.undecodable().remove(key));
        } else {
            checksum ^= hashOf(key);
        }
    }

    void onEntryWritten(Row change, boolean wasStored) {
        if (wasStored == change.isDeletion()) {
            flip(change.key(), wasStored ? IndexEntries.VALUE : Row.DELETED);
        }
    }

    private void flip(byte @Nullable [] entry, byte[] correction) {
        if (entry == null) {
            return;
        }
        if (!areListed()) {
            checksum ^= hashOf(entry);
        } else if (findings.corrections().get(entry) != null) {
            // This cannot wait, because a second flip may ask for the opposite correction.
            setCorrections(findings.corrections().remove(entry));
        } else {
            flipped.merge(ByteBuffer.wrap(entry), new Row(entry, correction), (_, _) -> null);
        }
    }

    boolean hasNews() {
        return areListed() ? !flipped.isEmpty() || !findings.equals(settled) : checksum == 0;
    }

    /** Returns the findings, given the rows after all changes so far. */
    IndexFindings settle(Rows rows) {
        if (!areListed() && checksum == 0) {
            findings = IndexFindings.NO_DIFFERENCE;
        }
        // An undecodable row must lose its old entry before it can take a new one.
        settleFlips(rows, /* areDeletions= */ false);
        settleFlips(rows, /* areDeletions= */ true);
        flipped = new HashMap<>();
        limitMemory();
        settled = findings;
        return findings;
    }

    private void settleFlips(Rows rows, boolean areDeletions) {
        for (Row correction : flipped.values()) {
            if (correction.isDeletion() == areDeletions) {
                settleFlip(correction, rows);
            }
        }
    }

    private void settleFlip(Row correction, Rows rows) {
        byte[] entry = correction.key();
        // Only a function that depends on more than the value asks for a correction that would change nothing.
        boolean isStored = rows.get(entry) != null;
        if (isStored && correction.isDeletion()) {
            addUnexpected(entry);
        } else if (!isStored && !correction.isDeletion()) {
            addMissing(entry);
        }
    }

    void addUndecodable(byte[] rowKey) {
        setUndecodable(findings.undecodable().put(rowKey, IndexFindings.NO_ENTRY));
    }

    /** Records an expected entry that is not stored. An undecodable row no longer expects it then. */
    void addMissing(byte[] entry) {
        byte[] rowKey = undecodableRowOf(entry);
        if (rowKey != null && Arrays.equals(findings.entryOfUndecodable(rowKey), entry)) {
            addUndecodable(rowKey);
        } else {
            setCorrections(findings.corrections().put(entry, IndexEntries.VALUE));
        }
    }

    /** Records a stored entry that the function gives no row. An undecodable row takes it, unless it has one. */
    void addUnexpected(byte[] entry) {
        byte[] rowKey = undecodableRowOf(entry);
        if (rowKey != null && findings.entryOfUndecodable(rowKey) == null) {
            setUndecodable(findings.undecodable().put(rowKey, entry));
        } else {
            setCorrections(findings.corrections().put(entry, Row.DELETED));
        }
    }

    boolean mayBeOfUndecodable(byte[] entry) {
        return undecodableRowOf(entry) != null;
    }

    /** Returns the key of an entry's row if that row does not decode; otherwise null. */
    private byte @Nullable [] undecodableRowOf(byte[] entry) {
        byte[] rowKey = findings.undecodable().isEmpty() ? null : entries.findRowKeyOf(entry);
        return rowKey != null && findings.undecodable().get(rowKey) != null ? rowKey : null;
    }

    private void setCorrections(Tree corrections) {
        findings = new IndexFindings(Extent.LISTED, corrections, findings.undecodable());
    }

    private void setUndecodable(Tree undecodable) {
        findings = new IndexFindings(Extent.LISTED, findings.corrections(), undecodable);
    }

    /** Charges the budget, and stops listing the differences if they have grown beyond it. */
    void limitMemory() {
        boolean hasGrown = findings.bytes() > budgetedBytes;
        charge();
        if (hasGrown && budget.freeBytes() < 0) {
            keepOnly(checksumOfListed());
        }
    }

    /** Replaces the listed differences by the checksum of all differences. */
    void keepOnly(long checksumOfAll) {
        checksum = checksumOfAll;
        findings = IndexFindings.TOO_MANY;
        charge();
    }

    private long checksumOfListed() {
        long sum = 0;
        for (Row correction : findings.corrections().rows()) {
            sum ^= hashOf(correction.key());
        }
        for (Row row : findings.undecodable().rows()) {
            byte[] entry = findings.entryOfUndecodable(row.key());
            sum ^= hashOf(row.key());
            sum ^= entry == null ? 0 : hashOf(entry);
        }
        return sum;
    }

    private void charge() {
        long growthBytes = findings.bytes() - budgetedBytes;
        if (growthBytes != 0) {
            budget.add(growthBytes);
            budgetedBytes += growthBytes;
        }
    }

    void close() {
        findings = IndexFindings.UNCHECKED;
        charge();
    }

    /** Mixes the bits after each byte, because the hashes of similar keys must not cancel out. A CRC's would. */
    static long hashOf(byte[] key) {
        long hash = key.length;
        for (byte part : key) {
            hash = (hash ^ Byte.toUnsignedInt(part)) * 0xbf58476d1ce4e5b9L;
            hash ^= hash >>> 29;
        }
        hash *= 0x94d049bb133111ebL;
        return hash ^ (hash >>> 32);
    }
}
