package dev.pando.service;

import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes how the write of one row changes its entries in the indexes. One thread uses it. */
final class EntryChanges<K, V> {
    private final TableWriter transaction;
    private final TableCodec<K, V> codec;
    private final byte[] key;
    private final byte @Nullable [] stored;

    /** The stored value, decoded again because the handler may have changed its own copy. Null until it is needed. */
    private @Nullable V before;

    private final List<OpenIndex<K, V>> withUnknownEntries = new ArrayList<>();

    record Change(OpenIndex<?, ?> index, Row entry) {}

    /** @param stored null for a new row */
    EntryChanges(TableWriter transaction, TableCodec<K, V> codec, byte[] key, byte @Nullable [] stored) {
        this.transaction = transaction;
        this.codec = codec;
        this.key = key;
        this.stored = stored;
    }

    /** @param value null if the row is removed */
    List<Change> to(@Nullable V value, List<OpenIndex<K, V>> indexes) {
        List<Change> changes = new ArrayList<>();
        for (OpenIndex<K, V> index : indexes) {
            if (index.isMaintained() || index.index().isUnique) {
                add(index, value == null ? null : index.prefixOf(value), changes);
            }
        }
        return changes;
    }

    /** Returns the indexes in which the stored value's entry is unknown, because that value cannot be decoded or indexed. */
    List<OpenIndex<K, V>> withUnknownEntries() {
        return withUnknownEntries;
    }

    private void add(OpenIndex<K, V> index, byte @Nullable [] prefix, List<Change> changes) {
        byte[] old = null;
        try {
            old = prefixBefore(index);
        } catch (RuntimeException e) { // such a row must stay removable
            transaction.requireUsable();
            withUnknownEntries.add(index);
        }
        if (Arrays.equals(old, prefix)) {
            return;
        }
        if (prefix != null && index.index().isUnique) {
            requireUnique(index, prefix);
        }
        if (old != null) {
            changes.add(new Change(index, new Row(index.entryOf(old, key), Row.DELETED)));
        }
        if (prefix != null) {
            changes.add(new Change(index, new Row(index.entryOf(prefix, key), OpenIndex.ENTRY_VALUE)));
        }
    }

    private byte @Nullable [] prefixBefore(OpenIndex<K, V> index) {
        if (stored == null) {
            return null;
        }
        V value = before == null ? codec.decode(key, stored).value() : before;
        before = value;
        return index.prefixOf(value);
    }

    /** While a large table's index is incomplete, a duplicate can get past this check. It then stops the build. */
    private void requireUnique(OpenIndex<K, V> index, byte[] prefix) {
        Rows entries = index.isComplete() ? transaction.rows() : transaction.entriesForUniqueness(index, codec);
        if (entries == null && index.isMaintained()) {
            entries = transaction.rows();
        }
        if (entries != null) {
            index.requireUnique(entries, prefix, key);
        }
    }
}
