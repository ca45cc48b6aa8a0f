package dev.pando.runtime.env;

import static dev.pando.runtime.env.BudgetShare.UNLIMITED;

import org.jspecify.annotations.Nullable;

/**
 * A member's shares of the {@link MemoryBudgets} of its process. Thread-safe.
 *
 * @param host null for a member that is not on a host
 * @param caches entries that can also be read from disk
 * @param backlog entries that wait for the disk or for a quorum
 * @param pending appends that the application has made and that have not completed
 * @param results command results that wait for a slow client
 * @param queryResults query results that wait for a slow client
 * @param waits clients' queries that wait for a change
 */
public record ReplicaBudgets(
        @Nullable HostBudgets host,
        BudgetShare caches,
        BudgetShare backlog,
        BudgetShare pending,
        BudgetShare results,
        BudgetShare queryResults,
        BudgetShare waits) {

    /** For a simulated member that is not on a host. */
    public static final ReplicaBudgets UNSHARED =
            new ReplicaBudgets(null, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);

    /** Returns all bytes to the process. */
    public void close() {
        caches.close();
        backlog.close();
        pending.close();
        results.close();
        queryResults.close();
        waits.close();
    }
}
