package dev.pando.recipes;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * A page of a listing of a {@link ReplicatedMap}.
 *
 * @param entries the keys and their values; unmodifiable
 * @param version the version of the map that all pages of the listing show. A watch from it misses no change
 * @param cursor a URL-safe token with which to request the next page, or empty if this page is the last
 * @param <V> {@link MapValue}, or {@link TypedMap.Value} in a typed view
 * @apiNote Application API.
 */
public record MapPage<V>(SortedMap<String, V> entries, long version, Optional<String> cursor) {
    public MapPage {
        entries = Collections.unmodifiableSortedMap(new TreeMap<>(entries));
    }

    <W> MapPage<W> convert(BiFunction<String, V, W> conversion) {
        SortedMap<String, W> converted = new TreeMap<>();
        entries.forEach((key, value) -> converted.put(key, conversion.apply(key, value)));
        return new MapPage<>(converted, version, cursor);
    }

    @Override
    public String toString() {
        return "MapPage[" + entries.size() + " keys, version " + version
                + (cursor.isPresent() ? ", more follow]" : "]");
    }
}
