package dev.pando.internal.limit;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A number of bytes that several holders share, such as the replicas of a host. A holder may take more only while it
 * holds less than what is still free. One holder alone therefore gets half of the budget, {@code n} greedy ones get
 * {@code 1/(n+1)} each, and some always remains for a newcomer (Choudhury and Hahne's dynamic thresholds). Thread-safe.
 */
public final class SharedBudget {
    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public SharedBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Records that a holder took bytes or, if negative, returned them. */
    public void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /** Returns the bytes that no holder has taken, which is also the most that one holder should hold now. */
    public long freeBytes() {
        return Math.max(0, limitBytes - usedBytes.get());
    }
}
