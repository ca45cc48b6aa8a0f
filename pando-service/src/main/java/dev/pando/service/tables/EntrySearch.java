package dev.pando.service.tables;

import dev.pando.service.indexes.IndexEntries;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TableCodec;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.TreeSet;

/**
 * Computes a range of an index's entries from the table's rows, while the stored entries must not be read. Each pass
 * over the table finds a limited number of entries, so any table fits in memory. Used on a handler's thread.
 */
public final class EntrySearch<K, V> implements Iterator<Row> {
    public static final int MAX_ENTRIES_PER_PASS = 10_000;

    private final TableReader transaction;
    private final Rows rows;
    private final TableCodec<K, V> codec;
    private final IndexEntries<K, V> entries;
    private final boolean isDescending;
    private final boolean skipsUndecodable;

    /** The entries of the last pass that were not returned yet, with the next one first. */
    private final NavigableSet<byte[]> found;

    // The range that no pass has covered yet. Its end is exclusive.
    private byte[] lowest;
    private byte[] end;

    EntrySearch(
            TableReader transaction,
            IndexEntries<K, V> entries,
            byte[] lowest,
            byte[] end,
            boolean isDescending,
            boolean skipsUndecodable) {
        Comparator<byte[]> ascending = Arrays::compareUnsigned;
        this.transaction = transaction;
        this.rows = transaction.rows();
        this.codec = transaction.open(entries.index().table());
        this.entries = entries;
        this.lowest = lowest;
        this.end = end;
        this.isDescending = isDescending;
        this.skipsUndecodable = skipsUndecodable;
        this.found = new TreeSet<>(isDescending ? ascending.reversed() : ascending);
    }

    @Override
    public boolean hasNext() {
        if (found.isEmpty() && Arrays.compareUnsigned(lowest, end) < 0) {
            search();
            narrowRange();
        }
        return !found.isEmpty();
    }

    @Override
    public Row next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return new Row(found.removeFirst(), IndexEntries.VALUE);
    }

    private void search() {
        byte[] start = codec.keys().start();
        for (Iterator<Row> all = rows.scan(start, KeyCodec.endOf(start), /* isDescending= */ false); all.hasNext(); ) {
            Row row = all.next();
            V value = skipsUndecodable
                    ? IndexEntries.decodeOrNull(codec, row.key(), row.value())
                    : codec.decode(row.key(), row.value()).value();
            byte[] entry = value == null ? null : entries.entryOfStored(row.key(), value);
            transaction.requireUsable();
            if (entry != null && isInRange(entry)) {
                found.add(entry);
            }
            if (found.size() > MAX_ENTRIES_PER_PASS) {
                found.removeLast();
            }
        }
    }

    private boolean isInRange(byte[] entry) {
        return Arrays.compareUnsigned(entry, lowest) >= 0 && Arrays.compareUnsigned(entry, end) < 0;
    }

    private void narrowRange() {
        if (found.size() < MAX_ENTRIES_PER_PASS) {
            lowest = end;
        } else if (isDescending) {
            end = found.getLast();
        } else {
            lowest = KeyCodec.endOf(found.getLast());
        }
    }
}
