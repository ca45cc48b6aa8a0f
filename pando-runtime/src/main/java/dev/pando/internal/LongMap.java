package dev.pando.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash map with unboxed {@code long} keys, for lookups that happen once per log entry. Uses open addressing with
 * linear probing. The order of the values is unspecified. Not thread-safe.
 */
public final class LongMap<V> {
    private static final int INITIAL_SLOTS = 16;

    /**
     * The secret odd multiplier of multiply-shift hashing, so that a client cannot choose colliding keys. It affects
     * only slot positions.
     */
    private final long multiplier = new SplittableRandom().nextLong() | 1;

    private long[] keys = new long[INITIAL_SLOTS];

    /** Null in empty slots. */
    private @Nullable Object[] values = new @Nullable Object[INITIAL_SLOTS];

    private int size;

    public int size() {
        return size;
    }

    @SuppressWarnings("unchecked") // only put adds any
    public @Nullable V get(long key) {
        return (V) values[findSlot(key)];
    }

    public void put(long key, V value) {
        if (2 * (size + 1) > values.length) {
            rehash(2 * values.length, any -> false);
        }
        int slot = findSlot(key);
        size += values[slot] == null ? 1 : 0;
        keys[slot] = key;
        values[slot] = Objects.requireNonNull(value);
    }

    /** Returns the removed value, or null if there was none. */
    public @Nullable V remove(long key) {
        @Nullable V removed = get(key);
        if (removed != null) {
            removeAt(findSlot(key));
        }
        return removed;
    }

    public void clear() {
        Arrays.fill(values, null);
        size = 0;
    }

    /** Returns a copy of the values. */
    @SuppressWarnings("unchecked") // only put adds any
    public List<V> values() {
        List<V> all = new ArrayList<>(size);
        for (Object value : values) {
            if (value != null) {
                all.add((V) value);
            }
        }
        return all;
    }

    /** Tests each value once. The predicate must not access this map. */
    public void removeIf(Predicate<? super V> shouldRemove) {
        rehash(values.length, shouldRemove);
    }

    @SuppressWarnings("unchecked") // only put adds any
    private void rehash(int slots, Predicate<? super V> shouldRemove) {
        long[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        keys = new long[slots];
        values = new @Nullable Object[slots];
        size = 0;
        for (int i = 0; i < oldValues.length; i++) {
            Object value = oldValues[i];
            if (value != null && !shouldRemove.test((V) value)) {
                put(oldKeys[i], (V) value);
            }
        }
    }

    /** Returns the slot that holds the key, or would hold it. */
    private int findSlot(long key) {
        int slot = hash(key);
        while (values[slot] != null && keys[slot] != key) {
            slot = next(slot);
        }
        return slot;
    }

    /** With one multiplication, some multipliers would map consecutive keys to consecutive slots. */
    private int hash(long key) {
        long mixed = key * multiplier;
        return (int) (((mixed ^ (mixed >>> Integer.SIZE)) * multiplier)
                >>> (Long.SIZE - Integer.numberOfTrailingZeros(values.length)));
    }

    private int next(int slot) {
        return (slot + 1) & (values.length - 1);
    }

    /** Empties a slot and shifts the following keys back, so that no probe sequence has a gap. */
    private void removeAt(int hole) {
        size--;
        values[hole] = null;
        for (int slot = next(hole); values[slot] != null; slot = next(slot)) {
            Object moved = values[slot];
            values[slot] = null;
            int newSlot = findSlot(keys[slot]);
            keys[newSlot] = keys[slot];
            values[newSlot] = moved;
        }
    }
}
