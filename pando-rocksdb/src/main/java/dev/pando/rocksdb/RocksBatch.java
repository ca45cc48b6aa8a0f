package dev.pando.rocksdb;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes for one command. Reads see all earlier writes, including the command's own. If the command throws,
 * none of its writes remain.
 *
 * @apiNote Application API.
 */
public interface RocksBatch extends RocksReader {

    /** Sets the value of a key. Both arrays are copied. */
    void put(byte[] key, byte[] value);

    /** Deletes a key, if it exists. */
    void delete(byte[] key);

    /**
     * Deletes the keys of a range, without visiting each.
     *
     * @param from the lower bound, inclusive; null for none
     * @param to the upper bound, exclusive; null for none
     */
    default void deleteRange(byte @Nullable [] from, byte @Nullable [] to) {
        scan(from, to).forEach(entry -> delete(entry.getKey()));
    }

    /** Like {@link #deleteRange}, for the keys that start with a prefix. */
    default void deletePrefix(byte[] prefix) {
        KeyRange range = KeyRange.ofPrefix(prefix);
        deleteRange(range.from, range.to);
    }

    /**
     * Deletes a column family with its keys and files, if it exists. A family that was passed to the state machine's
     * constructor stays usable, and is empty. Queries that have already begun still see its keys.
     *
     * @throws IllegalArgumentException if the name is {@code "default"}
     */
    default void dropFamily(String name) {
        family(Objects.requireNonNull(name, "name")).deleteRange(null, null);
    }

    @Override
    RocksBatch family(String name);
}
