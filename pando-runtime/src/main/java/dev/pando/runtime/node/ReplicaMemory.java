package dev.pando.runtime.node;

import dev.pando.core.RaftCore;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.runtime.log.AsyncLogWriter;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.statemachine.StateMachineRunner;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries that a member holds in memory within the budgets of its process. Runs on the node's loop.
 */
final class ReplicaMemory {
    /** Entries that all followers have may take this fraction of the free budget: only a new leader needs them. */
    private static final int ACKNOWLEDGED_DIVISOR = 16_384;

    /** The same for a member that is not on a host. */
    private static final int SINGLE_ACKNOWLEDGED_DIVISOR = 8;

    private final RaftCore core;
    private final AsyncLogWriter writer;
    private final EntryDispatcher dispatcher;
    private final MemberSession memberSession;
    private final NodeMonitor monitor;
    private final @Nullable StateMachineRunner machines;
    private final ReplicaBudgets budgets;

    // As last reported to the budgets.
    private long cachedBytes;
    private long backlogBytes;

    ReplicaMemory(
            RaftCore core,
            AsyncLogWriter writer,
            EntryDispatcher dispatcher,
            MemberSession memberSession,
            NodeMonitor monitor,
            @Nullable StateMachineRunner machines,
            ReplicaBudgets budgets) {
        this.core = core;
        this.writer = writer;
        this.dispatcher = dispatcher;
        this.memberSession = memberSession;
        this.monitor = monitor;
        this.machines = machines;
        this.budgets = budgets;
    }

    /** Evicts the entries that exceed the replica's share, and reports the rest. Call after each batch of events. */
    void update() {
        long freeBytes = budgets.caches().limit(Long.MAX_VALUE);
        core.evict(
                freeBytes / (budgets.host() == null ? SINGLE_ACKNOWLEDGED_DIVISOR : ACKNOWLEDGED_DIVISOR), freeBytes);
        report();
    }

    private void report() {
        long cached = Math.max(0, core.cachedBytes() - backlog());
        budgets.caches().changed(cachedBytes, cached);
        cachedBytes = cached;
        budgets.backlog().changed(backlogBytes, backlog());
        backlogBytes = backlog();
    }

    /** Both ranges end with the last entry, so the larger contains the other. */
    private long backlog() {
        return Math.max(writer.backlogBytes(), core.uncommittedBytes());
    }

    /** Whether the entries that wait for the disk have used up the replica's share. */
    boolean isDiskBacklogFull() {
        return writer.backlogBytes() > budgets.backlog().limit(Long.MAX_VALUE);
    }

    /** Whether the entries that wait for the disk or for a quorum have used up the replica's share. */
    boolean isBacklogFull() {
        return backlog() > budgets.backlog().limit(Long.MAX_VALUE);
    }

    /** Drops the caches, and shrinks the buffers that grew while the replica was active. */
    void trim() {
        core.dropCache();
        report();
        dispatcher.dropCache();
        if (machines != null) {
            machines.dropCache();
        }
        memberSession.trim();
        monitor.commitTimes().trim();
    }
}
