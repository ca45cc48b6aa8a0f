package dev.pando.runtime.env;

/** The work that an event loop does, which decides the thread pool that runs it on a host. */
public enum LoopKind {
    /** Consensus and connections. Never blocks. */
    RAFT,
    /** Writes to the log, which acknowledgements wait for. */
    LOG_WRITER,
    /** Other disk I/O: reads, preallocation, repair, and opening and deleting replicas. */
    DISK,
    /** Writes and loads snapshots, in long tasks that run application code. */
    SNAPSHOTS,
    /** Runs state machines. */
    MACHINES,
    /** Runs state machines that have a store, and so wait for the disk. */
    STORES,
    /** Runs the state machines of the groups that the application has declared as blocking. */
    BLOCKING_MACHINES,
    /** Runs the concurrent reads of state machines. */
    QUERIES,
    /** Runs the concurrent reads of the groups that the application has declared as blocking. */
    BLOCKING_QUERIES,
    /** Completes futures and feeds listeners. */
    DELIVERY,
    /** Calls subscribers, which may block for any time. */
    NOTIFIER;

    /** Returns the kind of this work in a group that is declared as blocking. */
    public LoopKind inBlockingGroup() {
        return switch (this) {
            case MACHINES, STORES -> BLOCKING_MACHINES;
            case QUERIES -> BLOCKING_QUERIES;
            default -> this;
        };
    }
}
