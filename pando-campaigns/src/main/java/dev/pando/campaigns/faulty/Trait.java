package dev.pando.campaigns.faulty;

import java.util.List;

/**
 * The defects and habits that the simulated application, the {@link Ledger}, may have. {@link Deployment} chooses about
 * half of them for each run.
 */
enum Trait {
    /** The state machine's factory wrongly returns the same instance whenever a process calls it. */
    HELD_INSTANCE,
    /** Some commands throw, on all members or on some. */
    POISON,
    /** Some commands leave a wrong state on one member. */
    DIVERGENCE,
    /** Some deadlines throw, on all members or on some. */
    FAILING_DEADLINE,
    /** Releases encode results differently: JSON with more fields and another key order, or other bytes by version. */
    CHANGING_RESULTS,
    /** Results are JSON, which members also compare between versions. */
    JSON_RESULTS,
    /** Every second release of the application declares a new state machine version. */
    DECLARED_VERSIONS,
    /** Commands take ids from their context's random generator. */
    RANDOM_IDS,
    /** A {@link Hook} throws for a while on one member. */
    THROWING_HOOKS,
    /** The store stalls its writes for a while. */
    STALLS,
    /** The state is in files, and the store sometimes reports corruption. Has no effect with {@link #HELD_INSTANCE}. */
    CORRUPTION,
    /** Snapshots are written from views. */
    VIEWS,
    /** Members take snapshots by themselves, after a few entries. */
    FREQUENT_SNAPSHOTS;

    /** The defects that the operator can trigger. */
    static final List<Trait> TRIGGERED =
            List.of(POISON, DIVERGENCE, FAILING_DEADLINE, THROWING_HOOKS, STALLS, CORRUPTION);
}
