package dev.pando.transport.tcp;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that keeps its 1,024 most recently used entries. Not thread-safe. */
@SuppressWarnings("serial") // never serialized
final class RecentlyUsed<K, V> extends LinkedHashMap<K, V> {
    private static final int MAX_ENTRIES = 1024;

    RecentlyUsed() {
        super(16, 0.75f, true);
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > MAX_ENTRIES;
    }
}
