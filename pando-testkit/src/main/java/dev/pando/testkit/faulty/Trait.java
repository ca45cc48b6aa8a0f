package dev.pando.testkit.faulty;

/** The defects and habits that the application may have. A seed chooses about half of them. */
enum Trait {
    /** The factory returns one instance per process. */
    HELD_INSTANCE,
    /** Some commands throw, on all members or on some. */
    POISON,
    /** Some commands leave a wrong state on one member. */
    DIVERGENCE,
    /** Some deadlines throw, on all members or on some. */
    FAILING_DEADLINE,
    /** Each release encodes the results differently. */
    CHANGING_RESULTS,
    /** Every second release declares a new version. */
    DECLARED_VERSIONS,
    /** Commands take ids from their context's random generator. */
    RANDOM_IDS,
    /** A {@link Hook} throws for a while on one member. */
    THROWING_HOOKS,
    /** The store stalls its writes for a while. */
    STALLS,
    /** The state is in files, unless the instance is held, and the store reports corruption. */
    CORRUPTION,
    /** Snapshots are written from views. */
    VIEWS,
    /** Members take snapshots by themselves, after a few entries. */
    FREQUENT_SNAPSHOTS
}
