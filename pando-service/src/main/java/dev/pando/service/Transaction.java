package dev.pando.service;

import java.util.NoSuchElementException;
import java.util.function.UnaryOperator;

/**
 * Reads and writes a service's {@link Tables} for one command. The handler reads its own writes. They take effect
 * together when the handler returns, and not at all if it throws. Keys and values cannot be null.
 *
 * @apiNote Application API. Only Pando implements this interface.
 */
public interface Transaction extends ReadTransaction, Agenda {
    /**
     * Stores a copy of a value. If the key's row has fields that only another release knows, the row keeps them.
     *
     * @throws IllegalArgumentException if the value would not be read back exactly. The message names the field
     * @throws IllegalStateException if the row cannot keep those fields, or does not decode. To replace such a row,
     *     {@link #remove} it first
     */
    <K, V> void put(Table<K, V> table, K key, V value);

    /**
     * Replaces the value of a key with the result of a function, and returns that result.
     *
     * @throws NoSuchElementException if the table has no such row
     */
    <K, V> V update(Table<K, V> table, K key, UnaryOperator<V> change);

    /**
     * Like {@link #update(Table, Object, UnaryOperator)}, but the function receives {@code initial} if there is no row.
     */
    <K, V> V update(Table<K, V> table, K key, V initial, UnaryOperator<V> change);

    /** Removes the row of a key, and returns whether there was one. */
    <K> boolean remove(Table<K, ?> table, K key);

    /** Removes the rows of one of this transaction's scans without decoding them, and returns their number. */
    long removeAll(Scan<?, ?> scan);
}
