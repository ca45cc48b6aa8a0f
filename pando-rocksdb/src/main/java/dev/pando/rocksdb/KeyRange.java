package dev.pando.rocksdb;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A range of keys, which are ordered as unsigned bytes. Its arrays are never modified. */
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

    /** Returns a range with copies of these bounds. Null means no bound. */
    static KeyRange copyOf(byte @Nullable [] from, byte @Nullable [] to) {
        return new KeyRange(from == null ? ALL.from : from.clone(), to == null ? null : to.clone());
    }

    /**
     * Returns the keys with a prefix. The upper bound is the prefix without any trailing 0xFF bytes, and with its last
     * byte incremented.
     */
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

    /** Returns the lowest key above this one, which is the key followed by a zero byte. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    boolean isEmpty() {
        return !endsAfter(from);
    }

    /** Returns whether the range can hold only its first key. A put into a gap leaves such a range between the parts. */
    boolean isOneKey() {
        return to != null && to.length == from.length + 1 && Arrays.equals(to, successor(from));
    }

    boolean endsAfter(byte[] key) {
        return to == null || Arrays.compareUnsigned(key, to) < 0;
    }

    boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && endsAfter(key);
    }

    /** Returns the part that a scan reaches after a key of this range. */
    KeyRange after(byte[] key, boolean isAscending) {
        return isAscending ? above(key) : below(key);
    }

    /** Returns the part that a scan passes before a key of this range. */
    KeyRange before(byte[] key, boolean isAscending) {
        return isAscending ? below(key) : above(key);
    }

    KeyRange above(byte[] key) {
        return new KeyRange(successor(key), to);
    }

    KeyRange below(byte[] key) {
        return new KeyRange(from, key.clone());
    }

    /** Returns what is left of this range once its scan has passed another range, in which the scan starts. */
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
