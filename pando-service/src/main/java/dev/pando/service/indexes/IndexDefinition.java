package dev.pando.service.indexes;

import dev.pando.service.Index;
import dev.pando.service.Table;
import dev.pando.service.rows.KeyCodec;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a store needs to know of a declared index. Immutable.
 *
 * @param declared the constant by which handlers refer to the index
 * @param storedName the name under which the entries are stored, which no table can have
 * @param function returns a value's index key, or null to leave its row out
 */
public record IndexDefinition<K, V>(
        Index<K, V> declared,
        Table<K, V> table,
        KeyCodec<K> tableKeys,
        String storedName,
        KeyCodec<Object> keys,
        Function<? super V, ? extends @Nullable Object> function,
        boolean isUnique) {
    @Override
    public String toString() {
        return declared.toString();
    }
}
