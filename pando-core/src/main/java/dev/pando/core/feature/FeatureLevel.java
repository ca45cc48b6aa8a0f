package dev.pando.core.feature;

/**
 * The protocol level from which each feature may be used.
 *
 * <p>Members of different releases can run in one cluster. Each cluster and each connection therefore has a protocol
 * level, which all its participants support. Code compares that level with the feature's own constant, so that a search
 * finds all its branches.
 *
 * <p>A released value never changes. The recipes use only the public API, so their constants are in
 * {@code RecipeLevel}.
 */
public final class FeatureLevel {
    /** Configurations list the cluster's state machines. */
    public static final int MACHINE_CATALOG = 2;

    /** Members report their state machines when they join or connect. */
    public static final int MACHINE_REGISTRATIONS = 2;

    /** A client's commands and queries name their state machine. Queries may be typed or awaited. */
    public static final int MACHINE_TARGETS = 2;

    /** Requests to skip an entry or retire a state machine. */
    public static final int MACHINE_ADMINISTRATION = 2;

    /** Responses report halts, compacted entries, divergence and each state machine's status. */
    public static final int DETAILED_RESPONSES = 2;

    /** The leader replaces a bad command by a rejection entry. */
    public static final int REJECTION_ENTRIES = 2;

    /** The leader appends an entry when a state machine's deadline is due. */
    public static final int TIMER_ENTRIES = 2;

    /** An entry ends a client session. */
    public static final int SESSION_CLOSE = 2;

    /** Members compare checksums of command results. */
    public static final int DIVERGENCE_CHECKS = 2;

    /** The leader marks the append requests that cannot grant it a read lease. */
    public static final int LEASE_FREE_REQUESTS = 2;

    /** Log segments use the packed format. */
    public static final int PACKED_SEGMENTS = 2;

    /** A client can ask a member to compact its log. */
    public static final int COMPACTION_REQUESTS = 2;

    /** A client can download a snapshot. */
    public static final int SNAPSHOT_EXPORT = 2;

    /** One connection to a host carries many groups. */
    public static final int HOST_LINKS = 2;

    /** The ids of HTTP log events name the cluster. An older member would reject such an id. */
    public static final int CLUSTER_EVENT_IDS = 2;

    /** A client can withdraw or replace a waiting query. */
    public static final int LONG_WAITS = 3;

    /** A snapshot may have checkpoint files. */
    public static final int CHECKPOINTS = 3;

    /** An operator can postpone a deadline that has halted a state machine. */
    public static final int DEADLINE_POSTPONEMENT = 4;

    /** A client can force a skip. Only its connection needs this level. */
    public static final int FORCED_SKIP = 4;

    /** A denial has its own rejection code. Only the client's connection needs this level. */
    public static final int ACCESS_DENIALS = 4;

    /** A fleet's metadata group records deletions, recoveries and lost hosts. */
    public static final int FLEET_LEDGER = 4;

    /** The catalog records each state machine's active version and random seed, and members state their versions. */
    public static final int MACHINE_VERSIONS = 4;

    /** Configurations mark the members that are witnesses. */
    public static final int WITNESSES = 4;

    /** Services apply commands by the rules of release 0.6. They read the level from each command's context. */
    public static final int SERVICE_OUTCOMES = 5;

    /** A timer entry may hold the checksum of its state machine's migrations. */
    public static final int MIGRATION_RECORDS = 5;

    /** The log of a transactional service holds the effects of its commands. */
    public static final int EFFECTS = 5;

    /**
     * A member hides the causes of ongoing failures from a client that may not read. Only that member needs this level.
     */
    public static final int FAILURE_REDACTION = 5;

    /** An append tells the leader how long its callers still wait. Only the connection needs this level. */
    public static final int CALL_TIMEOUTS = 6;

    /** An effect on SQLite has checksums of the rows that it changed, and follows the SQL rules of release 0.7. */
    public static final int CHECKED_EFFECTS = 6;

    /** Free-form JSON in a service's command keeps every digit of its numbers. */
    public static final int EXACT_TREES = 6;

    /**
     * A service's command does not decode if it has no value for a primitive field. A plain class has an empty
     * optional, and not null, where the JSON lacks the field.
     */
    public static final int EXACT_FIELDS = 7;

    /** A write to SQLite may have a date of its own, and its checksum does not depend on a table's former names. */
    public static final int DATED_WRITES = 7;

    /** A complete index may be recorded as unique. Release 0.7 stops reading it then, unless it declares it so too. */
    public static final int TIGHTENED_INDEXES = 7;

    /**
     * Part of every message that rejects a member whose level is too low. The leader's rejection of a join has no
     * error code of its own in the released wire format, so the testkit recognizes all these rejections by this text.
     */
    public static final String REACHED = " has reached protocol level ";

    private FeatureLevel() {}
}
