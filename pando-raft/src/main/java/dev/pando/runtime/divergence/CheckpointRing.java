package dev.pando.runtime.divergence;

import dev.pando.transport.Packet.Checkpoint;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest checkpoints of a series, in index order. It grows up to its capacity. Runs on the state machine loop. */
final class CheckpointRing {
    /** A checkpoint takes three slots: its index, its result and its sum. */
    private static final int SLOTS = 3;

    private static final int FIRST_CAPACITY = 4;

    private final int capacity;
    private long[] slots = new long[SLOTS * FIRST_CAPACITY];

    /** The number of checkpoints added, less those that {@link #keepNewest} forgot. */
    private long added;

    /** @param capacity a power of two, at least 4 */
    CheckpointRing(int capacity) {
        this.capacity = capacity;
    }

    void add(long index, long result, long sum) {
        int slot = slotOf(added++);
        if (slot == slots.length) {
            slots = Arrays.copyOf(slots, Math.min(4 * slot, SLOTS * capacity));
        }
        slots[slot] = index;
        slots[slot + 1] = result;
        slots[slot + 2] = sum;
    }

    int size() {
        return (int) Math.min(added, capacity);
    }

    /** Forgets the older checkpoints, and shrinks the ring. The count must not exceed the capacity. */
    void keepNewest(int count) {
        int kept = (int) Math.min(added, count);
        long[] newest = new long[SLOTS * Math.max(kept, FIRST_CAPACITY)];
        for (int i = 0; i < kept; i++) {
            System.arraycopy(slots, slotOf(added - kept + i), newest, SLOTS * i, SLOTS);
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
        return new Checkpoint(slots[slot], slots[slot + 1], slots[slot + 2]);
    }

    private int slotOf(long number) {
        return SLOTS * (int) (number & (capacity - 1));
    }
}
