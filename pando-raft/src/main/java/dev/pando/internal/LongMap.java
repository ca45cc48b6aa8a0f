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
 * linear probing. The order of the values is unspecified.
 */
public final class LongMap<V> {
    private static final int INITIAL_SLOTS = 16;

    /**
     * The secret odd multiplier of multiply-shift hashing, so that a client cannot choose colliding keys. It affects
     * only slot positions.
     */
    private final long spread = new SplittableRandom().nextLong() | 1;

    private long[] keys = new long[INITIAL_SLOTS];

    /** Null in empty slots. */
    private @Nullable Object[] values = new @Nullable Object[INITIAL_SLOTS];

    private int size;

    public int size() {
        return size;
    }

    @SuppressWarnings("unchecked") // only put adds any
    public @Nullable V get(long key) {
        return (V) values[place(key)];
    }

    /** Stores the value, replacing any previous one. */
    public void put(long key, V value) {
        if (2 * (size + 1) > values.length) {
            grow();
        }
        int place = place(key);
        size += values[place] == null ? 1 : 0;
        keys[place] = key;
        values[place] = Objects.requireNonNull(value);
    }

    /** Removes and returns the key's value, or returns null if there is none. */
    public @Nullable V remove(long key) {
        @Nullable V removed = get(key);
        if (removed != null) {
            removeAt(place(key));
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
    @SuppressWarnings("unchecked") // only put adds any
    public void removeIf(Predicate<? super V> isGone) {
        long[] keysBefore = keys;
        @Nullable Object[] before = values;
        keys = new long[keysBefore.length];
        values = new @Nullable Object[before.length];
        size = 0;
        for (int i = 0; i < before.length; i++) {
            Object value = before[i];
            if (value != null && !isGone.test((V) value)) {
                put(keysBefore[i], (V) value);
            }
        }
    }

    /** Returns the slot that holds the key, or would hold it. */
    private int place(long key) {
        int place = home(key);
        while (values[place] != null && keys[place] != key) {
            place = next(place);
        }
        return place;
    }

    private int home(long key) {
        return (int) ((key * spread) >>> (Long.SIZE - Integer.numberOfTrailingZeros(values.length)));
    }

    private int next(int place) {
        return (place + 1) & (values.length - 1);
    }

    /** Empties a slot and shifts the following keys back, so that no probe sequence has a gap. */
    private void removeAt(int hole) {
        size--;
        values[hole] = null;
        for (int place = next(hole); values[place] != null; place = next(place)) {
            Object moved = values[place];
            values[place] = null;
            int better = place(keys[place]);
            keys[better] = keys[place];
            values[better] = moved;
        }
    }

    @SuppressWarnings("unchecked") // only put adds any
    private void grow() {
        long[] keysBefore = keys;
        @Nullable Object[] before = values;
        keys = new long[2 * keysBefore.length];
        values = new @Nullable Object[2 * before.length];
        size = 0;
        for (int i = 0; i < before.length; i++) {
            if (before[i] != null) {
                put(keysBefore[i], (V) before[i]);
            }
        }
    }
}
