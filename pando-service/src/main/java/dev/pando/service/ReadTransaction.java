package dev.pando.service;

import java.util.List;
import java.util.Optional;

/**
 * Reads a service's {@link Tables}. A query's handler sees one fixed state, while commands continue.
 *
 * <p>A transaction and its scans are valid only on the handler's thread, and until the handler returns. Each read
 * decodes a new copy of the value. A stored row that this release cannot decode throws {@link IllegalStateException}.
 *
 * @apiNote Application API. Only Pando implements this interface.
 */
public interface ReadTransaction {
    /** Returns the value of a key, or empty if the table has no such row. */
    <K, V> Optional<V> get(Table<K, V> table, K key);

    /** Returns a scan of all rows in ascending order of their keys, which its methods can narrow. */
    <K, V> Scan<K, V> scan(Table<K, V> table);

    /**
     * Returns a scan of a table's rows in the order of an index, and then of their keys. Its bounds and its prefix apply
     * to the index key, and a prefix never matches only a part of a text.
     */
    <K, V> Scan<K, V> scan(Index<K, V> index);

    /** See {@link Agenda#scheduled}. */
    List<Agenda.Scheduled> scheduled(String idPrefix, int limit);
}
