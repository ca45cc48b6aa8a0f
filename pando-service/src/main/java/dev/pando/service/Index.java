package dev.pando.service;

import dev.pando.CommandRejectedException;
import dev.pando.service.indexes.IndexDefinition;
import dev.pando.service.rows.KeyCodec;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares another order of a {@link Table}'s rows, which Pando maintains. Create it with {@link Table#index}, keep it in
 * a constant, and pass it to {@link Tables#indexes}. Immutable.
 *
 * @param <K> the type of the table's keys
 * @param <V> the type of the table's values
 *
 * @apiNote Application API.
 */
public final class Index<K, V> {
    final Table<K, V> table;

    /** The name under which the entries are stored, which no table can have. */
    final String storedName;

    private final KeyCodec<Object> keys;
    private final Function<? super V, ? extends @Nullable Object> function;
    private final boolean isUnique;

    Index(
            Table<K, V> table,
            String storedName,
            KeyCodec<Object> keys,
            Function<? super V, ? extends @Nullable Object> function,
            boolean isUnique) {
        this.table = table;
        this.storedName = storedName;
        this.keys = keys;
        this.function = function;
        this.isUnique = isUnique;
    }

    /** Returns a copy under which a write fails with {@link CommandRejectedException} if another row has its index key. */
    public Index<K, V> unique() {
        return new Index<>(table, storedName, keys, function, /* isUnique= */ true);
    }

    IndexDefinition<K, V> definition() {
        return new IndexDefinition<>(this, table, table.keys(), storedName, keys, function, isUnique);
    }

    @Override
    public String toString() {
        return "index '" + storedName.substring(storedName.indexOf('@') + 1) + "' of " + table;
    }
}
