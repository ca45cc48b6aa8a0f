package dev.pando.service.tables;

import dev.pando.service.indexes.IndexEntries;
import dev.pando.service.indexes.OpenIndex;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.TableCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes how the write of one row changes its entries in the indexes. One thread uses it. */
final class EntryChanges<K, V> {
    private final TableWriter transaction;
    private final byte[] key;
    private final boolean isNew;

    /** The stored value, decoded again because the handler may have changed its own copy. Null if none decodes. */
    private final @Nullable V before;

    /** @param stored null for a new row */
    EntryChanges(TableWriter transaction, TableCodec<K, V> codec, byte[] key, byte @Nullable [] stored) {
        this.transaction = transaction;
        this.key = key;
        this.isNew = stored == null;
        this.before = stored == null ? null : IndexEntries.decodeOrNull(codec, key, stored);
    }

    /** @param value null if the row is removed */
    List<Row> to(@Nullable V value, List<OpenIndex<K, V>> indexes) {
        List<Row> changes = new ArrayList<>();
        for (OpenIndex<K, V> index : indexes) {
            add(index, value == null ? null : index.entries().prefixOf(value), changes);
        }
        return changes;
    }

    private void add(OpenIndex<K, V> index, byte @Nullable [] prefix, List<Row> changes) {
        byte[] old = entryBefore(index);
        byte[] entry = prefix == null ? null : index.entries().entryOf(prefix, key);
        if (Arrays.equals(old, entry)) {
            return;
        }
        if (prefix != null && index.index().isUnique()) {
            requireUnique(index, prefix);
        }
        if (old != null) {
            changes.add(new Row(old, Row.DELETED));
        }
        if (entry != null) {
            changes.add(new Row(entry, IndexEntries.VALUE));
        }
    }

    private byte @Nullable [] entryBefore(OpenIndex<K, V> index) {
        if (before != null) {
            return index.entries().entryOfStored(key, before);
        }
        return isNew ? null : index.findings().entryOfUndecodable(key);
    }

    private void requireUnique(OpenIndex<K, V> index, byte[] prefix) {
        byte[] other = transaction.findDuplicate(index, prefix, key);
        if (other != null) {
            throw index.entries().duplicate(other, key, prefix);
        }
    }
}
