package dev.pando.service.indexes;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.CommandRejectedException;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.KeyShape;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.StoredKey;
import dev.pando.service.rows.TableCodec;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the entries of a declared index. The key of an entry is the index key, followed by the parts of its row's
 * key. Thread-safe.
 *
 * @param shape the form of this release's index keys
 */
public record IndexEntries<K, V>(IndexDefinition<K, V> index, KeyCodec<Object> keys, KeyShape shape) {
    /** The value of every entry. A stored value is JSON. */
    @SuppressWarnings("MutablePublicArray") // only Pando's modules see it, and all rows share their arrays
    public static final byte[] VALUE = {'1'};

    /** Encodes the keys as the stored entries do, unless those have another type. */
    static <K, V> IndexEntries<K, V> of(IndexDefinition<K, V> index, @Nullable IndexState stored, ObjectMapper mapper) {
        KeyShape recorded = stored == null ? null : stored.key();
        KeyShape.Bound<Object> bound = KeyShape.bind(index.keys(), mapper, recorded);
        if (recorded != null && !continues(bound.shape(), recorded)) {
            bound = KeyShape.bind(index.keys(), mapper, null);
        }
        return new IndexEntries<>(index, bound.codec(), bound.shape());
    }

    /** Returns whether keys of a recorded form keep their meaning in a new one. */
    static boolean continues(KeyShape shape, KeyShape recorded) {
        return shape.conflictWith(recorded) == null && !shape.renamesConstantOf(recorded);
    }

    /** Returns the start of a value's entry; null if the index leaves it out. Throws what the function throws. */
    public byte @Nullable [] prefixOf(V value) {
        Object key = index.function().apply(value);
        return key == null ? null : keys.encode(key);
    }

    public byte[] entryOf(byte[] prefix, byte[] rowKey) {
        return joined(prefix, rowKey, index.tableKeys().start().length);
    }

    /** Returns the entry of a row that is already stored; null if the function returns null for it, or throws. */
    public byte @Nullable [] entryOfStored(byte[] rowKey, V value) {
        byte[] prefix = nullIfItThrows(() -> prefixOf(value));
        return prefix == null ? null : entryOf(prefix, rowKey);
    }

    public byte[] rowKeyOf(byte[] entry) {
        return joined(index.tableKeys().start(), entry, keys.lengthOfKeyIn(entry));
    }

    /** Like {@link #rowKeyOf}, for an entry that another release may have written. Null if its key has another type. */
    byte @Nullable [] findRowKeyOf(byte[] entry) {
        return nullIfItThrows(() -> rowKeyOf(entry));
    }

    /** Returns whether a stored entry belongs to no row. A row that does not decode may have any entry. */
    public boolean isSurplus(byte[] entry, Rows rows, TableCodec<K, V> codec) {
        byte[] rowKey = findRowKeyOf(entry);
        byte[] stored = rowKey == null ? null : rows.get(rowKey);
        if (rowKey == null || stored == null) {
            return true;
        }
        V value = decodeOrNull(codec, rowKey, stored);
        return value != null && !Arrays.equals(entry, entryOfStored(rowKey, value));
    }

    public CommandRejectedException duplicate(byte[] firstRowKey, byte[] secondRowKey, byte[] prefix) {
        return new CommandRejectedException(
                "The rows " + StoredKey.decode(firstRowKey).value() + " and "
                        + StoredKey.decode(secondRowKey).value() + " cannot both have "
                        + StoredKey.decode(prefix).value() + " in the unique " + index + ".");
    }

    /** Returns null if this release cannot decode the row. */
    public static <V> @Nullable V decodeOrNull(TableCodec<?, V> codec, byte[] key, byte[] stored) {
        return IndexEntries.<V>nullIfItThrows(() -> codec.decode(key, stored).value());
    }

    /** Members run this code outside any handler too, where a failure would halt the service. */
    private static <T> @Nullable T nullIfItThrows(Supplier<? extends @Nullable T> code) {
        try {
            return code.get();
        } catch (OutOfMemoryError e) { // says nothing about the row
            throw e;
        } catch (Throwable thrown) {
            return null;
        }
    }

    private static byte[] joined(byte[] start, byte[] rest, int offset) {
        byte[] both = Arrays.copyOf(start, start.length + rest.length - offset);
        System.arraycopy(rest, offset, both, start.length, rest.length - offset);
        return both;
    }
}
