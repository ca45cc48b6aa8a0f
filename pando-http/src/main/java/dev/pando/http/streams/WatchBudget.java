package dev.pando.http.streams;

import dev.pando.internal.limit.HeapLimit;
import java.util.IdentityHashMap;

/**
 * A {@link MapWatcher} buffers the changes that its client has not read yet. This class counts that memory for all
 * watches of the process. Watches share the array of a change, so its bytes count once. The budget rejects nothing
 * itself: a watch ends when its backlog exceeds {@link #freeBytes}. Thread-safe.
 */
final class WatchBudget {
    static final WatchBudget PROCESS = new WatchBudget(HeapLimit.HTTP_WATCHES.bytes());

    /** The approximate memory of a change's place in one watch. */
    static final int REFERENCE_BYTES = 80;

    // Guarded by this.
    private final IdentityHashMap<byte[], Integer> holderCounts = new IdentityHashMap<>();
    private long freeBytes;

    WatchBudget(long limitBytes) {
        this.freeBytes = limitBytes;
    }

    synchronized void hold(byte[] change) {
        int holderCount = holderCounts.merge(change, 1, Integer::sum);
        freeBytes -= REFERENCE_BYTES;
        if (holderCount == 1) {
            freeBytes -= change.length;
        }
    }

    synchronized void release(byte[] change) {
        int otherHolders = holderCounts.getOrDefault(change, 0) - 1;
        freeBytes += REFERENCE_BYTES;
        if (otherHolders > 0) {
            holderCounts.put(change, otherHolders);
        } else {
            holderCounts.remove(change);
            freeBytes += change.length;
        }
    }

    /** Returns the most that one watch may hold now, so that the watches furthest behind end first. */
    synchronized long freeBytes() {
        return freeBytes;
    }
}
