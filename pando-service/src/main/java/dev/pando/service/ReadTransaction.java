package dev.pando.service;

import java.util.Optional;

/**
 * Reads a service's {@link Tables}. A query's handler sees one fixed state, while commands continue.
 *
 * <p>A transaction and its scans are valid only on the handler's thread, and until the handler returns. Each read
 * decodes a new copy of the value. A stored row that this release cannot decode throws {@link IllegalStateException}.
 *
 * @apiNote Application API. Only Pando implements this interface.
 * @since 0.6
 */
public interface ReadTransaction {
    /** Returns the value of a key, or empty if the table has no such row. */
    <K, V> Optional<V> get(Table<K, V> table, K key);

    /** Returns a scan of all rows in ascending order of their keys, which its methods can narrow. */
    <K, V> Scan<K, V> scan(Table<K, V> table);
}
