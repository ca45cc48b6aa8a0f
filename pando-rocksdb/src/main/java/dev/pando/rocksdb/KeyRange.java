package dev.pando.rocksdb;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A range of keys. Its arrays are never modified. */
final class KeyRange {
    static final KeyRange ALL = new KeyRange(new byte[0], null);
    static final KeyRange NONE = new KeyRange(new byte[0], new byte[0]);

    /** Inclusive. */
    final byte[] from;

    /** Exclusive; null for no bound. */
    final byte @Nullable [] to;

    KeyRange(byte[] from, byte @Nullable [] to) {
        this.from = from;
        this.to = to;
    }

    static KeyRange copyOf(byte @Nullable [] from, byte @Nullable [] to) {
        return new KeyRange(from == null ? ALL.from : from.clone(), to == null ? null : to.clone());
    }

    static KeyRange ofPrefix(byte[] prefix) {
        Objects.requireNonNull(prefix, "prefix");
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xFF) {
                byte[] to = Arrays.copyOf(prefix, last + 1);
                to[last]++;
                return new KeyRange(prefix, to);
            }
        }
        return new KeyRange(prefix, null);
    }

    /** Returns the lowest key above this one. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    boolean isEmpty() {
        return !endsAfter(from);
    }

    boolean endsAfter(byte[] key) {
        return to == null || Arrays.compareUnsigned(key, to) < 0;
    }

    boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && endsAfter(key);
    }

    /** Returns the part that a scan reaches after a key of this range. */
    KeyRange after(byte[] key, boolean isAscending) {
        return isAscending ? new KeyRange(successor(key), to) : new KeyRange(from, key.clone());
    }

    /** Returns the part that a scan reaches after a range in which it starts. */
    KeyRange after(KeyRange start, boolean isAscending) {
        if (!isAscending) {
            return new KeyRange(from, start.from);
        }
        return start.to == null ? NONE : new KeyRange(start.to, to);
    }

    /** Returns the length of the prefix that both bounds share. */
    int commonPrefixLength() {
        return to == null ? 0 : Arrays.mismatch(from, to);
    }

    int bytes() {
        return from.length + (to == null ? 0 : to.length);
    }
}
