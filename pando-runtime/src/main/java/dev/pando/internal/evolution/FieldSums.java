package dev.pando.internal.evolution;

import dev.pando.internal.format.Checksums;
import java.util.Arrays;

/**
 * Running sums over the results of one state machine instance, with one sum for each field. They let two members
 * compare the fields that both have, over any range of commands, without keeping the results.
 *
 * <p>The lower 40 bits of a field's sum add up checksums of where the field has <em>occurred</em>: in which command,
 * and where in its result. The upper 24 bits add up checksums of its values. If a field's occurrences in a range are
 * equal on two members, then its values must be equal too. A field that only one member has, or has in other commands,
 * is not compared in that range.
 *
 * <p>The first sum, the <em>shape</em>, adds up the occurrences of all fields, even beyond {@link #MAX_SUMS}. Results
 * with equal shapes can be compared whole.
 *
 * <p>Members exchange these sums, so changing how one is computed needs a new protocol level. Not thread-safe.
 */
public final class FieldSums {
    /** Bounds the memory and the packets. The fields that occur first get the sums. */
    public static final int MAX_SUMS = 128;

    /** The sums before the first command. A sum beyond the end of an array is 0. */
    public static final long[] ZERO = {};

    private static final int OCCURRENCE_BITS = 40;
    private static final long OCCURRENCE_MASK = (1L << OCCURRENCE_BITS) - 1;

    /** The position of the shape, which is never that of a field. */
    private static final int SHAPE = 0;

    /** Identifies the field of each sum. */
    private long[] keys = new long[1];

    /** A hash table with linear probing, from a key to its position in {@link #keys}. At most half full. */
    private final byte[] positions = new byte[2 * MAX_SUMS];

    private long[] sums = ZERO;

    /** Returns the key of each sum. The array is never modified, and a later one starts with the same keys. */
    public long[] keys() {
        return keys;
    }

    /** Returns the sums so far. The next result modifies the array. */
    public long[] sums() {
        return sums;
    }

    /** Returns to a copy of earlier {@link #sums}, which forgets a partly added result. */
    void resetTo(long[] earlier) {
        sums = Arrays.copyOf(earlier, keys.length);
    }

    /** Adds one occurrence of a field to the field's sum and to the shape. */
    void add(long key, long occurrence, long value) {
        addOutsideShape(key, occurrence, value);
        sums[SHAPE] += occurrence;
    }

    /** Adds something that one member may know about a result, while another with the same result does not. */
    void addOutsideShape(long key, long occurrence, long value) {
        int position = reserve(key);
        if (position != SHAPE) {
            sums[position] += occurrence + (Checksums.extend(occurrence, value) << OCCURRENCE_BITS);
        }
    }

    /** Gives a field a sum if it has none. Returns the sum's position, or {@link #SHAPE} if none is left. */
    int reserve(long key) {
        int slot = slotOf(key);
        if (positions[slot] == SHAPE && keys.length < MAX_SUMS) {
            int position = keys.length;
            positions[slot] = (byte) position;
            keys = Arrays.copyOf(keys, position + 1);
            keys[position] = key;
            sums = Arrays.copyOf(sums, position + 1);
        }
        return positions[slot];
    }

    /** Returns the slot of {@link #positions} that has the key, or else the free slot for it. */
    private int slotOf(long key) {
        int mask = positions.length - 1;
        int slot = (int) key & mask;
        while (positions[slot] != SHAPE && keys[positions[slot]] != key) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    /** Returns the sums of the commands between two points. */
    public static long[] between(long[] earlier, long[] later) {
        long[] range = new long[later.length];
        Arrays.setAll(range, position -> later[position] - at(earlier, position));
        return range;
    }

    /** Returns whether the same fields have occurred in the same places. */
    public static boolean haveSameShape(long[] ours, long[] theirs) {
        return at(ours, SHAPE) == at(theirs, SHAPE);
    }

    /**
     * Compares this instance's sums of a range of commands with another instance's.
     *
     * @return a checksum of how the values of the shared fields differ; 0 if they are equal. The checksums of adjacent
     *     ranges add up to that of the whole
     */
    public long difference(long[] ours, long[] theirKeys, long[] theirs) {
        long total = 0;
        for (int theirPosition = SHAPE + 1; theirPosition < theirKeys.length; theirPosition++) {
            int ourPosition = positions[slotOf(theirKeys[theirPosition])];
            long difference = at(theirs, theirPosition) - at(ours, ourPosition);
            boolean isShared = ourPosition != SHAPE && (difference & OCCURRENCE_MASK) == 0;
            if (isShared) {
                total += difference;
            }
        }
        return total;
    }

    private static long at(long[] sums, int position) {
        return position < sums.length ? sums[position] : 0;
    }
}
