package dev.pando.service.rows;

import dev.pando.internal.limit.CallMemory;
import java.util.concurrent.atomic.AtomicLong;

/** A limit on encoded keys and values, which several stores may share. Thread-safe. */
public final class HeapBudget {
    /** For the rows of all services in the process that state no budget. A snapshot can keep old rows beside them. */
    public static final HeapBudget DEFAULT_ROWS = shareOfHeap();

    /** For the request keys of all services with tables on the heap. */
    public static final HeapBudget REQUEST_KEYS = shareOfHeap();

    /** For the corrections of all indexes in the process, which exist while a release changes an index. */
    public static final HeapBudget INDEX_FINDINGS = of(Runtime.getRuntime().maxMemory() / 8);

    final long maxBytes;
    final boolean isDefault;

    private final AtomicLong usedBytes = new AtomicLong();

    private HeapBudget(long maxBytes, boolean isDefault) {
        this.maxBytes = maxBytes;
        this.isDefault = isDefault;
    }

    private static HeapBudget shareOfHeap() {
        return new HeapBudget(Runtime.getRuntime().maxMemory() / 4, /* isDefault= */ true);
    }

    public static HeapBudget of(long maxBytes) {
        return new HeapBudget(maxBytes, /* isDefault= */ false);
    }

    public void add(long bytes) {
        usedBytes.addAndGet(bytes);
        CallMemory.PROCESS.addState(bytes);
    }

    /** Returns a negative size while the limit is exceeded, as it can be after a change of the heap or the leader. */
    public long freeBytes() {
        return maxBytes - usedBytes.get();
    }
}
