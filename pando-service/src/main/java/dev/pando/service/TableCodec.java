package dev.pando.service;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.values.RowJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A declared table with the encoding of its values, which depends on the service's mapper. Immutable. */
record TableCodec<K, V>(Table<K, V> table, RowJson<V> values) {
    /** @throws IllegalArgumentException if the mapper cannot write or read the values of a table */
    static Map<String, TableCodec<?, ?>> byName(List<Table<?, ?>> tables, ObjectMapper mapper) {
        Map<String, TableCodec<?, ?>> codecs = new HashMap<>();
        tables.forEach(table -> codecs.put(table.name(), of(table, mapper)));
        return codecs;
    }

    private static <K, V> TableCodec<K, V> of(Table<K, V> table, ObjectMapper mapper) {
        try {
            return new TableCodec<>(table, new RowJson<>(table.valueType(), mapper));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot store the values of " + table + ". " + e.getMessage(), e);
        }
    }

    RowJson.Decoded<V> decode(byte[] key, byte[] value) {
        try {
            return values.decode(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(
                    "This release cannot decode " + describe(key) + ". Deploy a release that can, or remove the row. "
                            + e.getMessage(),
                    e);
        }
    }

    /** See {@link RowJson#overwrite}. */
    byte[] overwrite(byte[] key, byte[] stored, byte[] written) {
        RowJson.Decoded<V> decoded = decode(key, stored);
        try {
            return values.overwrite(stored, decoded, written);
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException("Cannot overwrite " + describe(key) + ". " + e.getMessage(), e);
        }
    }

    private String describe(byte[] key) {
        return "the row " + table.keys().decode(key) + " of " + table;
    }
}
