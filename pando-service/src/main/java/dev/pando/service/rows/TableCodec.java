package dev.pando.service.rows;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.Table;
import dev.pando.service.values.RowJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A declared table with the encodings of its rows, which depend on the service's mapper and on the table's recorded
 * shape. Immutable.
 *
 * @param renamed this release's name for each other name under which rows may have a field
 * @param objection why this release must not use the table; null if it may
 */
public record TableCodec<K, V>(
        Table<K, V> table,
        KeyCodec<K> keys,
        Class<V> valueType,
        RowJson<V> values,
        Map<RowJson.Field, String> renamed,
        @Nullable String objection) {
    public static IllegalArgumentException notDeclared(Table<?, ?> table) {
        return new IllegalArgumentException("The service does not have this " + table + ". Keep the Table in one"
                + " constant, and pass it to Tables.onHeap() or Tables.inRocksDb().");
    }

    /** @throws IllegalArgumentException if the mapper cannot write or read the values */
    public static <K, V> TableCodec<K, V> of(
            Table<K, V> table, KeyCodec<K> keys, Class<V> valueType, ObjectMapper mapper) {
        try {
            return new TableCodec<>(table, keys, valueType, new RowJson<>(valueType, mapper), Map.of(), null);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot store the values of " + table + ". " + e.getMessage(), e);
        }
    }

    public RowJson.Decoded<V> decode(byte[] key, byte[] value) {
        try {
            RowJson.Decoded<V> decoded = values.decode(value);
            decoded.unknownFields().forEach(this::requireNotRenamed);
            return decoded;
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "This release cannot decode " + describe(key) + ". Deploy a release that can, or remove the row. "
                            + e.getMessage(),
                    e);
        }
    }

    /** Without this check, the field would read as missing. */
    private void requireNotRenamed(RowJson.Field unknown) {
        String ownName = renamed.get(unknown);
        if (ownName != null) {
            throw new IllegalArgumentException("Another release has written its field " + ownName + " as "
                    + unknown.name() + ". Annotate that field with @JsonAlias(\"" + unknown.name() + "\").");
        }
    }

    public boolean decodes(Row row) {
        try {
            RowJson.Decoded<V> unused = decode(row.key(), row.value());
            return keys.decodes(row.key());
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** See {@link RowJson#overwrite}. */
    public byte[] overwrite(byte[] key, byte[] stored, byte[] written) {
        RowJson.Decoded<V> decoded = decode(key, stored);
        try {
            return values.overwrite(stored, decoded, written);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException("Cannot overwrite " + describe(key) + ". " + e.getMessage(), e);
        }
    }

    private String describe(byte[] key) {
        return "the row "
                + (keys.decodes(key) ? keys.decode(key) : StoredKey.decode(key).value()) + " of " + table;
    }
}
