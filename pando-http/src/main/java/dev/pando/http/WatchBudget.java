package dev.pando.http;

import dev.pando.internal.limit.HeapLimit;
import java.util.IdentityHashMap;

/** Limits the unsent changes of all map watches. A change that several watches hold counts once. Thread-safe. */
final class WatchBudget {
    static final WatchBudget PROCESS = new WatchBudget(HeapLimit.HTTP_WATCHES.bytes());

    /** The approximate memory of a change's place in one watch. */
    static final int REFERENCE_BYTES = 80;

    // Guarded by this.
    private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();
    private long freeBytes;

    WatchBudget(long limitBytes) {
        this.freeBytes = limitBytes;
    }

    synchronized void hold(byte[] change) {
        freeBytes -= REFERENCE_BYTES + (holders.merge(change, 1, Integer::sum) == 1 ? change.length : 0);
    }

    synchronized void release(byte[] change) {
        boolean wasLast = holders.computeIfPresent(change, (held, count) -> count == 1 ? null : count - 1) == null;
        freeBytes += REFERENCE_BYTES + (wasLast ? change.length : 0);
    }

    /** Returns the most that one watch may hold now, so that the watches furthest behind end first. */
    synchronized long freeBytes() {
        return freeBytes;
    }
}
