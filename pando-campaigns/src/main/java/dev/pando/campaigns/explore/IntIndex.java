package dev.pando.campaigns.explore;

import java.util.Arrays;

/** A map from long to int that uses open addressing in two arrays, with no object per entry. */
final class IntIndex {
    private static final int INITIAL_CAPACITY = 1 << 12;

    private long[] keys = new long[INITIAL_CAPACITY];

    /** -1 marks an empty slot. */
    private int[] values = filled(INITIAL_CAPACITY);

    private int count;

    private static int[] filled(int capacity) {
        int[] values = new int[capacity];
        Arrays.fill(values, -1);
        return values;
    }

    /** Returns the key's value, or -1 if it is absent. */
    int get(long key) {
        return values[slot(key)];
    }

    /** Adds a key, which must be absent. */
    void put(long key, int value) {
        if (2 * count >= values.length) {
            grow();
        }
        int slot = slot(key);
        keys[slot] = key;
        values[slot] = value;
        count++;
    }

    private int slot(long key) {
        int mask = values.length - 1;
        int slot = (int) Hashes.mix(key) & mask;
        while (values[slot] >= 0 && keys[slot] != key) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private void grow() {
        long[] oldKeys = keys;
        int[] oldValues = values;
        keys = new long[2 * oldKeys.length];
        values = filled(2 * oldKeys.length);
        count = 0;
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldValues[i] >= 0) {
                put(oldKeys[i], oldValues[i]);
            }
        }
    }
}
