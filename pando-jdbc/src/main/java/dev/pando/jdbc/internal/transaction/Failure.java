package dev.pando.jdbc.internal.transaction;

/** Why a transaction's wait has failed. */
public enum Failure {
    /** Other writers have had the lock for longer than the caller waits. */
    BUSY,
    /** The holder of the lock has uncommitted writes, and its thread is the one that waits. */
    OWN_THREAD,
    INTERRUPTED,
    CANCELLED,
    QUERY_TIMEOUT,
    NETWORK_TIMEOUT,
    /** The cluster has not responded, and the member cannot serve. */
    OUTAGE,
    /** The member is being stopped. */
    STOPPED,
    /** The member or the leader has failed a command. */
    COMMAND_FAILED,
    /** The transaction has seen a pending commit that the leader has not accepted. */
    LOST_COMMIT,
    /** Another member has written although this one had a {@link MigrationLock}. */
    LOST_MIGRATION_LOCK
}
