package dev.pando.campaigns.explore;

import java.util.ArrayList;
import java.util.List;

/**
 * Stores the fingerprint of every state found, numbered in discovery order, and the state from which it was first
 * reached. Uses 12 bytes per state, plus 4 per slot of a hash index that is at most five eighths full.
 */
final class Visited {
    /** The parent of the initial state. */
    static final int NONE = -1;

    private static final int CHUNK_BITS = 16;
    private static final int CHUNK_MASK = (1 << CHUNK_BITS) - 1;
    private static final int INITIAL_CAPACITY = 1 << 16;

    private final List<long[]> fingerprints = new ArrayList<>();
    private final List<int[]> parents = new ArrayList<>();

    /** The hash index: a state's number plus one, or 0 for an empty slot. */
    private int[] slots = new int[INITIAL_CAPACITY];

    private int count;

    int count() {
        return count;
    }

    /** Adds the state under the next number if it is new, and returns whether it was. */
    boolean add(long fingerprint, int parent) {
        int mask = slots.length - 1;
        int slot = (int) fingerprint & mask;
        while (slots[slot] != 0) {
            if (fingerprint(slots[slot] - 1) == fingerprint) {
                return false;
            }
            slot = (slot + 1) & mask;
        }
        if ((count & CHUNK_MASK) == 0) {
            fingerprints.add(new long[CHUNK_MASK + 1]);
            parents.add(new int[CHUNK_MASK + 1]);
        }
        fingerprints.get(count >>> CHUNK_BITS)[count & CHUNK_MASK] = fingerprint;
        parents.get(count >>> CHUNK_BITS)[count & CHUNK_MASK] = parent;
        count++;
        slots[slot] = count;
        if (count > slots.length / 8 * 5) {
            grow();
        }
        return true;
    }

    private void grow() {
        slots = new int[2 * slots.length];
        int mask = slots.length - 1;
        for (int state = 0; state < count; state++) {
            int slot = (int) fingerprint(state) & mask;
            while (slots[slot] != 0) {
                slot = (slot + 1) & mask;
            }
            slots[slot] = state + 1;
        }
    }

    long fingerprint(int state) {
        return fingerprints.get(state >>> CHUNK_BITS)[state & CHUNK_MASK];
    }

    /** Returns the state from which this state was first reached, or -1 for the initial state. */
    int parent(int state) {
        return parents.get(state >>> CHUNK_BITS)[state & CHUNK_MASK];
    }
}
