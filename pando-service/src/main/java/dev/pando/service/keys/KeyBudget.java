package dev.pando.service.keys;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The shares of the heap for the request keys of all services in a process, and for their outcomes. Thread-safe. */
public final class KeyBudget {
    /** The size of a key on the heap, without its outcome. */
    private static final int KEY_BYTES = 128;

    public static final KeyBudget OF_PROCESS =
            new KeyBudget(Runtime.getRuntime().maxMemory());

    /** The bytes that are left for outcomes; negative while their share is exceeded. */
    final AtomicLong freeOutcomeBytes;

    private final long maxKeys;
    private final AtomicLong keys = new AtomicLong();

    /** The number of tables that hold a key. */
    private final AtomicInteger tables = new AtomicInteger();

    public KeyBudget(long heapBytes) {
        this.freeOutcomeBytes = new AtomicLong(heapBytes / 4);
        this.maxKeys = heapBytes / 4 / KEY_BYTES;
    }

    void tableResized(int oldSize, int newSize) {
        keys.addAndGet(newSize - oldSize);
        if (oldSize == 0 || newSize == 0) {
            tables.addAndGet(Integer.signum(newSize) - Integer.signum(oldSize));
        }
    }

    /** Returns how many keys a table may have. The last quarter of the share is for tables below an equal part. */
    public int maxKeysOfTable() {
        long used = keys.get();
        int sharing = Math.max(1, tables.get());
        if (used >= maxKeys && sharing > 1) {
            return 1; // the lowest limit that a command can carry
        }
        long limit = used < maxKeys - maxKeys / 4 ? maxKeys : maxKeys / sharing;
        return (int) Math.max(1, Math.min(limit, Integer.MAX_VALUE));
    }
}
