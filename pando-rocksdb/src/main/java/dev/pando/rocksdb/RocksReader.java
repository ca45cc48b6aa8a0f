package dev.pando.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one column family of a {@link RocksStateMachine}. Keys are ordered as unsigned bytes. The caller owns all arrays
 * that it passes or receives.
 *
 * <p>A reader and its streams are valid until the method that received the reader returns. After that, they throw
 * {@link IllegalStateException}. A failure of RocksDB is an {@link java.io.UncheckedIOException}.
 *
 * @apiNote Application API.
 */
public interface RocksReader {

    /** Returns the value of a key, or null if it has none. */
    byte @Nullable [] get(byte[] key);

    /** Returns the values of several keys in their order, with null for each key that has none. */
    default List<byte @Nullable []> multiGet(List<byte[]> keys) {
        List<byte @Nullable []> values = new ArrayList<>();
        Objects.requireNonNull(keys, "keys").forEach(key -> values.add(get(key)));
        return values;
    }

    /**
     * Returns a lazy stream of a range in ascending order, as it is at this call. Closing the stream is optional, and
     * frees its memory early. The stream throws {@link java.util.concurrent.CancellationException} once the
     * thread is interrupted.
     *
     * @param from the lower bound, inclusive; null for none
     * @param to the upper bound, exclusive; null for none
     */
    Stream<Map.Entry<byte[], byte[]>> scan(byte @Nullable [] from, byte @Nullable [] to);

    /** Like {@link #scan} with the same bounds, in descending order. */
    Stream<Map.Entry<byte[], byte[]>> scanDescending(byte @Nullable [] from, byte @Nullable [] to);

    /** Like {@link #scan}, for the keys that start with a prefix. */
    default Stream<Map.Entry<byte[], byte[]>> scanPrefix(byte[] prefix) {
        KeyRange range = KeyRange.ofPrefix(prefix);
        return scan(range.from, range.to);
    }

    /**
     * Returns a reader of another column family, at the same version of the state.
     *
     * @throws IllegalArgumentException unless the name is {@code "default"} or was passed to the state machine's
     *     constructor
     */
    RocksReader family(String name);
}
