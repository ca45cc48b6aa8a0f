package dev.pando.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.CommandRejectedException;
import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.KeyShape;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import dev.pando.service.tables.StoredKey;
import dev.pando.service.tables.Tree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A declared index in one state of its store. The key of an entry is the index key, followed by the parts of its row's
 * key. Thread-safe.
 *
 * @param shape the form of this release's index keys
 * @param state null if the index has no entries
 * @param knownLarge set once the table was seen to have more than {@link #MAX_SEARCHED_ROWS}, to spare later calls the count
 */
record OpenIndex<K, V>(
        Index<K, V> index,
        KeyCodec<Object> keys,
        KeyShape shape,
        @Nullable IndexState state,
        AtomicBoolean knownLarge) {
    /** A stored value is JSON. */
    static final byte[] ENTRY_VALUE = {'1'};

    /** A table of up to this many rows stands in for its index while that is incomplete. */
    static final int MAX_SEARCHED_ROWS = 20_000;

    static <K, V> OpenIndex<K, V> of(
            Index<K, V> index, @Nullable IndexState stored, ObjectMapper mapper, AtomicBoolean knownLarge) {
        KeyShape recorded = stored == null ? null : stored.key();
        KeyShape.Bound<Object> bound = KeyShape.bind(index.keys, mapper, recorded);
        boolean isOther = stored != null
                && recorded != null
                && (bound.shape().conflictWith(recorded) != null
                        || bound.shape().renamesConstantOf(recorded)
                        || stored.isUnique() != index.isUnique);
        return new OpenIndex<>(index, bound.codec(), bound.shape(), isOther ? IndexState.OUTDATED : stored, knownLarge);
    }

    boolean isComplete() {
        return state != null && state.phase() == IndexState.Phase.COMPLETE;
    }

    boolean isMaintained() {
        return state != null && state.phase() != IndexState.Phase.CLEARING;
    }

    boolean isOfLargeTable() {
        return knownLarge.get();
    }

    byte[] stateKey() {
        return IndexState.TABLE.encode(index.storedName);
    }

    IndexState in(IndexState.Phase phase, String filledThrough) {
        return new IndexState(phase, filledThrough, index.isUnique, shape);
    }

    /** Returns the start of a value's entry; null if the index leaves it out. */
    byte @Nullable [] prefixOf(V value) {
        Object key = index.function.apply(value);
        return key == null ? null : keys.encode(key);
    }

    byte[] entryOf(byte[] prefix, byte[] rowKey) {
        return joined(prefix, rowKey, index.table.keys().start().length);
    }

    byte[] rowKeyOf(byte[] entry) {
        return joined(index.table.keys().start(), entry, keys.lengthOfKeyIn(entry));
    }

    private static byte[] joined(byte[] start, byte[] rest, int offset) {
        byte[] both = Arrays.copyOf(start, start.length + rest.length - offset);
        System.arraycopy(rest, offset, both, start.length, rest.length - offset);
        return both;
    }

    /**
     * Computes all entries from the table's rows. Returns null if it has too many.
     *
     * @param skipsFaulty whether to leave out a row that cannot be decoded or indexed, instead of failing
     */
    @Nullable Tree compute(Rows rows, TableCodec<K, V> codec, Runnable limits, boolean skipsFaulty) {
        byte[] start = codec.keys().start();
        List<Row> all = new ArrayList<>();
        for (Iterator<Row> found = rows.scan(start, KeyCodec.endOf(start), /* isDescending= */ false);
                found.hasNext(); ) {
            if (all.size() == MAX_SEARCHED_ROWS) {
                knownLarge.set(true);
                return null;
            }
            all.add(new Row(found.next().key(), ENTRY_VALUE));
        }
        Tree entries = Tree.EMPTY;
        for (Row row : all) {
            limits.run();
            byte[] stored = Objects.requireNonNull(rows.get(row.key()));
            try {
                byte[] prefix = prefixOf(codec.decode(row.key(), stored).value());
                entries = prefix == null ? entries : entries.put(entryOf(prefix, row.key()), ENTRY_VALUE);
            } catch (RuntimeException e) {
                if (!skipsFaulty) {
                    throw e;
                }
            }
        }
        return entries;
    }

    /** @throws CommandRejectedException if another row than this one has an entry with a prefix */
    void requireUnique(Rows entries, byte[] prefix, byte[] rowKey) {
        Iterator<Row> found = entries.scan(prefix, KeyCodec.endOf(prefix), /* isDescending= */ false);
        while (found.hasNext()) {
            byte[] other = rowKeyOf(found.next().key());
            if (!Arrays.equals(other, rowKey)) {
                throw new CommandRejectedException(
                        "The rows " + StoredKey.decode(other).value() + " and "
                                + StoredKey.decode(rowKey).value() + " cannot both have "
                                + StoredKey.decode(prefix).value() + " in the unique " + index + ".");
            }
        }
    }
}
