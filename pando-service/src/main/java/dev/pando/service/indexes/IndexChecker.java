package dev.pando.service.indexes;

import dev.pando.service.rows.HeapBudget;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TableCodec;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks the stored entries of one table's indexes against this release's functions. A function has no identity that
 * could be recorded, and a sample would miss a change that affects few rows. So the checker reads all rows once, and
 * then each row that is applied. Used on the state machine thread.
 *
 * <p>The member stays ready while an index differs. Otherwise a rollout would stop at its first member, because the old
 * leader never builds the new index.
 */
final class IndexChecker<K, V> {
    private final TableCodec<K, V> codec;
    private final List<IndexDifferences<K, V>> indexes;

    IndexChecker(TableCodec<K, V> codec, List<IndexEntries<K, V>> indexes, HeapBudget budget) {
        this.codec = codec;
        this.indexes = indexes.stream()
                .map(entries -> new IndexDifferences<>(entries, budget))
                .toList();
    }

    /** Returns whether a later codec and later forms of the indexes decode and index every row alike. */
    boolean holdsFor(TableCodec<?, ?> laterCodec, List<? extends IndexEntries<?, ?>> later) {
        return laterCodec.objection() == null
                && laterCodec.values().equals(codec.values())
                && laterCodec.renamed().equals(codec.renamed())
                && IntStream.range(0, indexes.size())
                        .allMatch(i -> later.get(i)
                                .shape()
                                .hasSameTexts(indexes.get(i).entries.shape()));
    }

    /** Checks all rows. It compares checksums, which needs only scans, and lists differences only on a mismatch. */
    void checkAll(Rows rows) {
        long[] checksums = checksumsOfRows(rows);
        for (int i = 0; i < checksums.length; i++) {
            IndexDifferences<K, V> index = indexes.get(i);
            long checksum = checksums[i];
            for (Iterator<Row> entries = scan(rows, index.entries.keys()); entries.hasNext(); ) {
                checksum ^= IndexDifferences.hashOf(entries.next().key());
            }
            if (checksum != 0) {
                listDifferences(index, rows, checksum);
            }
        }
    }

    private long[] checksumsOfRows(Rows rows) {
        long[] checksums = new long[indexes.size()];
        for (Iterator<Row> all = scan(rows, codec.keys()); all.hasNext(); ) {
            Row row = all.next();
            V value = IndexEntries.decodeOrNull(codec, row.key(), row.value());
            for (int i = 0; i < checksums.length; i++) {
                byte[] counted =
                        value == null ? row.key() : indexes.get(i).entries.entryOfStored(row.key(), value);
                checksums[i] ^= counted == null ? 0 : IndexDifferences.hashOf(counted);
            }
        }
        return checksums;
    }

    private void listDifferences(IndexDifferences<K, V> index, Rows rows, long checksum) {
        for (Iterator<Row> all = scan(rows, codec.keys()); all.hasNext() && index.areListed(); ) {
            Row row = all.next();
            V value = IndexEntries.decodeOrNull(codec, row.key(), row.value());
            byte[] entry = value == null ? null : index.entries.entryOfStored(row.key(), value);
            if (value == null) {
                index.addUndecodable(row.key());
            } else if (entry != null && rows.get(entry) == null) {
                index.addMissing(entry);
            }
            index.limitMemory();
        }
        for (Iterator<Row> entries = scan(rows, index.entries.keys()); entries.hasNext() && index.areListed(); ) {
            byte[] entry = entries.next().key();
            if (index.mayBeOfUndecodable(entry) || index.entries.isSurplus(entry, rows, codec)) {
                index.addUnexpected(entry);
            }
            index.limitMemory();
        }
        if (!index.areListed()) {
            index.keepOnly(checksum);
        }
    }

    private static Iterator<Row> scan(Rows rows, KeyCodec<?> keys) {
        return rows.scan(keys.start(), KeyCodec.endOf(keys.start()), /* isDescending= */ false);
    }

    boolean hasNoDifference() {
        return indexes.stream().allMatch(IndexDifferences::isEmpty);
    }

    boolean isAffectedBy(List<Row> changes) {
        for (Row change : changes) {
            if (codec.keys().includes(change.key()) || isEntry(change.key())) {
                return true;
            }
        }
        return false;
    }

    private boolean isEntry(byte[] key) {
        return indexes.stream().anyMatch(index -> index.entries.keys().includes(key));
    }

    /** Accounts for the changes of one effect, which has each key at most once. */
    void follow(Rows before, List<Row> changes) {
        for (Row change : changes) {
            if (codec.keys().includes(change.key())) {
                followRow(before, change);
            } else {
                followEntry(before, change);
            }
        }
    }

    private void followRow(Rows before, Row change) {
        byte[] key = change.key();
        byte[] stored = before.get(key);
        if (stored != null) {
            V old = IndexEntries.decodeOrNull(codec, key, stored);
            indexes.forEach(index -> index.onRowRemoved(key, old));
        }
        if (!change.isDeletion()) {
            V value = IndexEntries.decodeOrNull(codec, key, change.value());
            indexes.forEach(index -> index.onRowAdded(key, value));
        }
    }

    private void followEntry(Rows before, Row change) {
        for (IndexDifferences<K, V> index : indexes) {
            if (index.entries.keys().includes(change.key())) {
                index.onEntryWritten(change, /* wasStored= */ before.get(change.key()) != null);
            }
        }
    }

    /** Returns whether {@link #settle} may return other findings than the last time. */
    boolean hasNews() {
        return indexes.stream().anyMatch(IndexDifferences::hasNews);
    }

    /** Returns the findings of each index, given the rows after all changes so far. */
    List<IndexFindings> settle(Rows rows) {
        return indexes.stream().map(index -> index.settle(rows)).toList();
    }

    void close() {
        indexes.forEach(IndexDifferences::close);
    }
}
