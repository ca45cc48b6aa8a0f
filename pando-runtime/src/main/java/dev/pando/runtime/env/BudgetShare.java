package dev.pando.runtime.env;

import dev.pando.internal.limit.SharedBudget;
import org.jspecify.annotations.Nullable;

/**
 * What one replica holds of a {@link SharedBudget}. Closing it returns everything, so a replica that stops in any state
 * leaks nothing. Thread-safe.
 */
public final class BudgetShare {
    /** For a counter that has only its own limit. */
    public static final BudgetShare UNLIMITED = new BudgetShare(null);

    /** Bytes are counted in whole units of 4 KiB, so that most changes touch no shared memory. */
    private static final long UNIT_MASK = -(4L << 10);

    private final @Nullable SharedBudget budget;

    // Guarded by this.
    private long heldBytes;
    private boolean closed;

    public BudgetShare(@Nullable SharedBudget budget) {
        this.budget = budget;
    }

    /** Returns the most that a counter should hold now: its own limit, or less while the process is short of memory. */
    public long limit(long ownLimitBytes) {
        return budget == null ? ownLimitBytes : Math.min(ownLimitBytes, budget.freeBytes());
    }

    /** Records a change of one of the replica's counters, each of which starts at 0. */
    public void changed(long fromBytes, long toBytes) {
        long bytes = (toBytes & UNIT_MASK) - (fromBytes & UNIT_MASK);
        if (bytes != 0 && budget != null) {
            synchronized (this) {
                if (!closed) {
                    heldBytes += bytes;
                    budget.add(bytes);
                }
            }
        }
    }

    synchronized void close() {
        if (!closed && budget != null) {
            closed = true;
            budget.add(-heldBytes);
        }
    }
}
