package dev.pando.jdbc.simulation;

/** What a long run must have reached, so that its checks mean something. */
enum Goal {
    COMMITTED,
    COMMITTED_AFTER_A_STALL,
    COMMITTED_DESPITE_AN_INTERRUPT,
    CONFLICT,
    CANCELLED,
    ABORTED,
    ABANDONED,
    OUTAGE,
    UNKNOWN_AND_STORED,
    UNKNOWN_AND_LOST,
    ROLLBACK_REPORTED_A_LOST_COMMIT,
    DUPLICATE_REJECTED,
    PAYMENT_REPEATED,
    MIGRATED,
    MIGRATION_LOST_ITS_LOCK
}
