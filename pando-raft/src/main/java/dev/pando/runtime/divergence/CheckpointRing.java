package dev.pando.runtime.divergence;

import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest checkpoints of a series, in index order. It grows up to its capacity. Runs on the state machine loop. */
final class CheckpointRing {
    /** A checkpoint takes three slots: its index, its result and its sum. */
    private static final int SLOTS = 3;

    /** With details, it takes five more: the shape and outline of the result and of the sum, and the rejections. */
    private static final int DETAILED_SLOTS = 8;

    private static final int FIRST_CAPACITY = 4;

    private final int capacity;
    private int width = SLOTS;
    private long[] slots = new long[width * FIRST_CAPACITY];

    /** The number of checkpoints added, less those that {@link #keepNewest} forgot. */
    private long added;

    /** @param capacity a power of two, at least 4 */
    CheckpointRing(int capacity) {
        this.capacity = capacity;
    }

    void add(long index, long result, long sum) {
        int slot = slotOf(added++);
        if (slot == slots.length) {
            slots = Arrays.copyOf(slots, Math.min(4 * slot, width * capacity));
        }
        slots[slot] = index;
        slots[slot + 1] = result;
        slots[slot + 2] = sum;
    }

    /** Completes the checkpoint that was added last. Once called, it must be called for every checkpoint. */
    void addDetails(long shape, long outline, long shapeSum, long outlineSum, long rejections) {
        if (width == SLOTS) {
            widen();
        }
        int slot = slotOf(added - 1);
        slots[slot + 3] = shape;
        slots[slot + 4] = outline;
        slots[slot + 5] = shapeSum;
        slots[slot + 6] = outlineSum;
        slots[slot + 7] = rejections;
    }

    private void widen() {
        int count = slots.length / SLOTS;
        long[] wide = new long[DETAILED_SLOTS * count];
        for (int i = 0; i < count; i++) {
            System.arraycopy(slots, SLOTS * i, wide, DETAILED_SLOTS * i, SLOTS);
        }
        slots = wide;
        width = DETAILED_SLOTS;
    }

    int size() {
        return (int) Math.min(added, capacity);
    }

    /** Forgets the older checkpoints, and shrinks the ring. The count must not exceed the capacity. */
    void keepNewest(int count) {
        int kept = (int) Math.min(added, count);
        long[] newest = new long[width * Math.max(kept, FIRST_CAPACITY)];
        for (int i = 0; i < kept; i++) {
            System.arraycopy(slots, slotOf(added - kept + i), newest, width * i, width);
        }
        slots = newest;
        added = kept;
    }

    @Nullable Checkpoint find(long index) {
        long low = Math.max(0, added - capacity);
        long high = added - 1;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            long found = slots[slotOf(middle)];
            if (found == index) {
                return get(middle);
            } else if (found < index) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    /** Puts the newest checkpoints after an index into a map by index. The limit must not exceed the capacity. */
    void copyNewest(long afterIndex, int limit, Map<Long, Checkpoint> into) {
        long oldest = Math.max(0, added - limit);
        for (long number = added - 1; number >= oldest && slots[slotOf(number)] > afterIndex; number--) {
            Checkpoint checkpoint = get(number);
            into.put(checkpoint.index(), checkpoint);
        }
    }

    private Checkpoint get(long number) {
        int slot = slotOf(number);
        if (width == SLOTS) {
            return new Checkpoint(slots[slot], new Digest(slots[slot + 1], 0, 0), new Digest(slots[slot + 2], 0, 0), 0);
        }
        return new Checkpoint(
                slots[slot],
                new Digest(slots[slot + 1], slots[slot + 3], slots[slot + 4]),
                new Digest(slots[slot + 2], slots[slot + 5], slots[slot + 6]),
                slots[slot + 7]);
    }

    private int slotOf(long number) {
        return width * (int) (number & (capacity - 1));
    }
}
