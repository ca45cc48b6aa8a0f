package dev.pando.runtime.env;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.limit.SharedBudget;
import org.jspecify.annotations.Nullable;

/** The heap that all members and replicas of a process share. Their own limits still apply. Thread-safe. */
public final class MemoryBudgets {
    /** For this JVM. Each simulated process has its own. */
    static final MemoryBudgets PROCESS = new MemoryBudgets(Runtime.getRuntime().maxMemory());

    private final SharedBudget caches;
    private final SharedBudget backlog;
    private final SharedBudget pending;
    private final SharedBudget unsentResults;
    private final SharedBudget waits;
    private final ResultBudget cachedResults;
    private final HeapMonitor heap;

    public MemoryBudgets(long heapBytes) {
        this.caches = new SharedBudget(HeapLimit.CACHED_ENTRIES.bytes(heapBytes));
        this.backlog = new SharedBudget(HeapLimit.BACKLOG.bytes(heapBytes));
        this.pending = new SharedBudget(HeapLimit.PENDING_APPENDS.bytes(heapBytes));
        this.unsentResults = new SharedBudget(HeapLimit.UNSENT_RESULTS.bytes(heapBytes));
        this.waits = new SharedBudget(HeapLimit.WAITING_QUERIES.bytes(heapBytes));
        this.cachedResults = new ResultBudget(HeapLimit.CACHED_RESULTS.bytes(heapBytes));
        this.heap = new HeapMonitor(heapBytes);
    }

    /** Returns the shares for one start of a member. The caller closes them when the member has stopped. */
    ReplicaBudgets share(@Nullable HostBudgets host) {
        return new ReplicaBudgets(
                host,
                new BudgetShare(caches),
                new BudgetShare(backlog),
                new BudgetShare(pending),
                host == null ? BudgetShare.UNLIMITED : new BudgetShare(unsentResults),
                new BudgetShare(waits));
    }

    public ResultBudget cachedResults() {
        return cachedResults;
    }

    public HeapMonitor heap() {
        return heap;
    }
}
