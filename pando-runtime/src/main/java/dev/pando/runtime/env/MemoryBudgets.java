package dev.pando.runtime.env;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.limit.SharedBudget;
import org.jspecify.annotations.Nullable;

/**
 * Each member limits its own buffers, but a process may run thousands of members. These budgets therefore also limit
 * each kind of buffer for the whole process. {@link HeapLimit} describes the kinds, and derives their sizes from that
 * of the heap. Thread-safe.
 */
public final class MemoryBudgets {
    /** For this JVM. Each simulated process has its own. */
    static final MemoryBudgets PROCESS = new MemoryBudgets(Runtime.getRuntime().maxMemory());

    private final SharedBudget cachedEntries;
    private final SharedBudget backlog;
    private final SharedBudget pendingAppends;
    private final SharedBudget unsentResults;
    private final SharedBudget unsentQueryResults;
    private final SharedBudget waitingQueries;
    private final ResultBudget cachedResults;
    private final HeapMonitor heap;
    private final AbandonedThreads abandonedThreads = new AbandonedThreads();

    public MemoryBudgets(long heapBytes) {
        this.cachedEntries = new SharedBudget(HeapLimit.CACHED_ENTRIES.bytes(heapBytes));
        this.backlog = new SharedBudget(HeapLimit.BACKLOG.bytes(heapBytes));
        this.pendingAppends = new SharedBudget(HeapLimit.PENDING_APPENDS.bytes(heapBytes));
        this.unsentResults = new SharedBudget(HeapLimit.UNSENT_RESULTS.bytes(heapBytes));
        this.unsentQueryResults = new SharedBudget(HeapLimit.UNSENT_QUERY_RESULTS.bytes(heapBytes));
        this.waitingQueries = new SharedBudget(HeapLimit.WAITING_QUERIES.bytes(heapBytes));
        this.cachedResults = new ResultBudget(HeapLimit.CACHED_RESULTS.bytes(heapBytes));
        this.heap = new HeapMonitor(heapBytes);
    }

    /**
     * Returns the shares through which one member draws on the budgets. The caller closes them when the member has
     * stopped.
     *
     * @param host the further budgets of the member's host; null if the member runs on its own
     */
    ReplicaBudgets share(@Nullable HostBudgets host) {
        return new ReplicaBudgets(
                host,
                new BudgetShare(cachedEntries),
                new BudgetShare(backlog),
                new BudgetShare(pendingAppends),
                host == null ? BudgetShare.UNLIMITED : new BudgetShare(unsentResults),
                new BudgetShare(unsentQueryResults),
                new BudgetShare(waitingQueries));
    }

    public ResultBudget cachedResults() {
        return cachedResults;
    }

    public AbandonedThreads abandonedThreads() {
        return abandonedThreads;
    }

    public HeapMonitor heap() {
        return heap;
    }
}
