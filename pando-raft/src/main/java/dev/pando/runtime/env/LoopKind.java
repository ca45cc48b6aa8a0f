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
    /** Runs state machines that the application has declared as blocking. */
    BLOCKING_MACHINES,
    /** Runs the concurrent reads of state machines. */
    QUERIES,
    /** Completes futures and feeds listeners. */
    DELIVERY,
    /** Calls subscribers, which may block for any time. */
    NOTIFIER
}
