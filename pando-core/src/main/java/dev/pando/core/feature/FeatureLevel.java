package dev.pando.core.feature;

/**
 * The protocol level from which each feature may be used.
 *
 * <p>Members of different releases can run in one cluster. Each cluster therefore has a protocol level, which all its
 * members support. Code compares that level with the feature's own constant, so that a search finds all its branches. A
 * feature up to {@code ProtocolLevel.BASELINE} has a constant only if stored data needs it, or a cluster that is still
 * below the baseline: its leader runs release 0.7, or its log is stuck at level 1.
 *
 * <p>A released value never changes. The recipes use only the public API, so their constants are in
 * {@code RecipeLevel}.
 */
public final class FeatureLevel {
    /** Configurations list the cluster's state machines. */
    public static final int MACHINE_CATALOG = 2;

    /** The leader marks the append requests that cannot grant it a read lease. */
    public static final int LEASE_FREE_REQUESTS = 2;

    /** The leader replaces a bad command by a rejection entry. */
    public static final int REJECTION_ENTRIES = 2;

    /** An entry ends a client session. */
    public static final int SESSION_CLOSE = 2;

    /** Log segments use the packed format. */
    public static final int PACKED_SEGMENTS = 2;

    /** A snapshot may have checkpoint files. */
    public static final int CHECKPOINTS = 3;

    /** An operator can postpone a deadline that has halted a state machine. */
    public static final int DEADLINE_POSTPONEMENT = 4;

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

    /** A large or slow JDBC transaction is sent in chunks, and published by a further entry. */
    public static final int STAGED_COMMITS = 7;

    /** A complete index may be recorded as unique. Release 0.7 stops reading it then, unless it declares it so too. */
    public static final int TIGHTENED_INDEXES = 7;

    /**
     * A leader announces its durable index, and a follower's read request states its term. Neither is stored, so the
     * level of the connection decides, whatever the cluster's level is.
     */
    public static final int ONE_ROUND_TRIP = 7;

    /**
     * Part of every message that rejects a member whose level is too low. The leader's rejection of a join has no
     * error code of its own in the released wire format, so the testkit recognizes all these rejections by this text.
     */
    public static final String REACHED = " has reached protocol level ";

    private FeatureLevel() {}
}
