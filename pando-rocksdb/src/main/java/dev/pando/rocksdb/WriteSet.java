package dev.pando.rocksdb;

import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes that wait on the heap until {@link OpenDatabase#drain} passes them to RocksDB as one batch. Only the last
 * write to each key is kept. Not thread-safe.
 */
final class WriteSet {
    /** The value of a deleted key, compared by identity. */
    static final byte[] DELETED = new byte[0];

    private static final int MAX_BYTES = 1 << 20;

    /** What an entry costs in a memtable besides its key and value, approximately. */
    private static final int ENTRY_BYTES = 32;

    /** In insertion order, because a memtable inserts ascending keys faster. */
    private final Map<Key, byte[]> values = new LinkedHashMap<>();

    private long bytes;

    byte @Nullable [] get(Key key) {
        return values.get(key);
    }

    void put(Key key, byte[] value) {
        byte[] old = values.put(key, value);
        if (old == null) {
            bytes += key.bytes.length + value.length + ENTRY_BYTES;
        } else {
            bytes += value.length - old.length;
        }
    }

    void removeAll(int family, KeyRange range) {
        Iterator<Map.Entry<Key, byte[]>> writes = values.entrySet().iterator();
        while (writes.hasNext()) {
            Map.Entry<Key, byte[]> write = writes.next();
            if (write.getKey().family == family && range.contains(write.getKey().bytes)) {
                bytes -= write.getKey().bytes.length + write.getValue().length + ENTRY_BYTES;
                writes.remove();
            }
        }
    }

    Map<Key, byte[]> values() {
        return values;
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    void clear() {
        values.clear();
        bytes = 0;
    }

    /** A key in a column family. It is comparable so that colliding hash codes stay cheap. */
    static final class Key implements Comparable<Key> {
        final int family;
        final byte[] bytes;

        Key(int family, byte[] bytes) {
            this.family = family;
            this.bytes = bytes;
        }

        @Override
        public int compareTo(Key other) {
            return family == other.family ? Arrays.compare(bytes, other.bytes) : Integer.compare(family, other.family);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && compareTo(key) == 0;
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(bytes) + family;
        }
    }
}
