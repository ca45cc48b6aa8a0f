package dev.pando.service;

import dev.pando.CommandRejectedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Some rows of a {@link Table}, in the order of their keys. Immutable: each method that narrows the scan returns a
 * copy, and the order of those calls does not matter.
 *
 * <pre>{@code
 * List<Order> latest = tx.scan(ORDERS).prefix(customer).descending().limit(10).values();
 * }</pre>
 *
 * <p>An iteration sees the rows as they were when it began, so a handler may change the table meanwhile.
 *
 * <p>{@link #keys}, {@link #values} and {@link #toMap} hold all of their rows at once. If the process lacks the memory,
 * they throw {@link IllegalStateException}, or {@link dev.pando.OverloadedException} if other calls hold it. On a table
 * that can grow, use {@link #limit} or iterate.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @apiNote Application API. Only Pando implements this interface.
 */
public interface Scan<K, V> extends Iterable<Map.Entry<K, V>> {
    /** Keeps this key and the higher ones. */
    Scan<K, V> from(K key);

    /** Keeps the keys that are higher than this one. */
    Scan<K, V> after(K key);

    /** Keeps this key and the lower ones. */
    Scan<K, V> through(K key);

    /** Keeps the keys that are lower than this one. */
    Scan<K, V> before(K key);

    /** Keeps the keys whose first components are these, or are higher. */
    Scan<K, V> from(Object first, Object... further);

    /** Keeps the keys whose first components are higher than these. */
    Scan<K, V> after(Object first, Object... further);

    /** Keeps the keys whose first components are these, or are lower. */
    Scan<K, V> through(Object first, Object... further);

    /** Keeps the keys whose first components are lower than these. */
    Scan<K, V> before(Object first, Object... further);

    /**
     * Keeps the keys whose first components are equal to these. If the keys are strings, it keeps those that start with
     * the given text.
     *
     * @throws IllegalArgumentException if the keys do not start with components of these types
     */
    Scan<K, V> prefix(Object... components);

    /** Starts at the highest key. The bounds keep their meaning. */
    Scan<K, V> descending();

    /**
     * Keeps the keys that follow a key in the scan's direction, for paging.
     *
     * @param last the last key of the previous page; empty for the first page
     * @throws IllegalStateException on an {@link Index}, which needs {@link #page} instead
     */
    Scan<K, V> continueAfter(Optional<K> last);

    /** Ends the scan after this many rows. */
    Scan<K, V> limit(int rows);

    /** Keeps the rows whose key and value this release can decode. Only another release can have written the others. */
    Scan<K, V> readable();

    /** Keeps the rows that {@link #readable} passes over, for {@link #count} or {@link Transaction#removeAll}. */
    Scan<K, V> unreadable();

    /**
     * Returns some values, and a token for those that follow. The token names a position, so rows that change between
     * two pages make the scan skip or repeat no other row. It is not secret, and reveals the last row's key.
     *
     * @param token the {@link Page#next} of the previous page of an equal scan; empty for the first page
     * @throws CommandRejectedException if the size is not positive, or the token does not come from this table or index
     */
    default Page<V> page(Optional<String> token, int size) {
        return page(token, size, (key, value) -> value);
    }

    /** Like {@link #page(Optional, int)}, with an item that a function builds from each row. */
    <T> Page<T> page(Optional<String> token, int size, BiFunction<? super K, ? super V, T> item);

    /** Returns a stream that reads each row when it is needed. */
    Stream<Map.Entry<K, V>> stream();

    Optional<Map.Entry<K, V>> first();

    /** Counts the rows by visiting each, without decoding any. */
    long count();

    /** Returns the keys, without decoding any value. */
    List<K> keys();

    List<V> values();

    /** Returns a map that iterates in the scan's order. */
    Map<K, V> toMap();
}
