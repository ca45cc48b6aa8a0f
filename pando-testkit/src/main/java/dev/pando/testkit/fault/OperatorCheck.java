package dev.pando.testkit.fault;

import dev.pando.testkit.Violation;

/**
 * The guarantees that are checked in a simulation with an operator, who recovers from disasters and from an
 * application's defects. The comment of each constant describes a <i>violation</i> of the guarantee.
 */
public enum OperatorCheck {
    /**
     * A linearizable read misses an acknowledged write, although the operator has not agreed to that loss, and no
     * destroyed quorum explains it.
     */
    NO_SILENT_LOSS("NoSilentLoss"),
    /** A recovery has replaced a cluster, and the old cluster serves a client or host that has seen the new one. */
    NO_WAY_BACK("NoWayBack"),
    /** Pando deletes the last copy of acknowledged data, although the operator did not ask for that. */
    THE_LAST_COPY("TheLastCopy"),
    /** A recovered cluster and its original both run, but a member has no alarm, or loses it without the operator. */
    CONFLICT_SHOWS("ConflictShows"),
    /** A cluster that was recovered as a clone connects to an address of the old cluster. */
    CLONES_STAY_APART("ClonesStayApart"),
    /** A result contradicts an acknowledged one, and no skip or restore accounts for it. */
    NO_CONTRADICTION("NoContradiction"),
    /** A command that never failed is skipped, or a skip undoes a command that a responsive member has applied. */
    NO_WRONG_SKIP("NoWrongSkip"),
    /** A state that is known to have diverged reaches a caller, another member or a backup. */
    NO_KNOWN_WRONG_STATE("NoKnownWrongState"),
    /** A member halts or stops although its application gave no cause. */
    NO_FALSE_HALT("NoFalseHalt"),
    /**
     * With a correct application and only permitted actions, a member halts, an alarm is raised or a rollout stops. Or a
     * host or replica is fenced, although no declaration or proof covers that.
     */
    NO_NEEDLESS_STOP("NoNeedlessStop"),
    /** A member is ready although it has replayed a wrong result, or a version activates during an alarm. */
    FAULTY_ROLLOUT_STOPS("FaultyRolloutStops"),
    /** An alarm, or the halt of an outvoted member, ends without the operator. */
    DIVERGENCE_STAYS("DivergenceStays"),
    /** Two commands get the same random number. */
    DISTINCT_IDS("DistinctIds"),
    /** A member whose store stalls stays ready, or keeps leading beside healthy voters. */
    NO_STUCK_LEADER("NoStuckLeader"),
    /** The operator follows the advice in Pando's errors and statuses, but the cluster does not become healthy. */
    A_WAY_OUT("AWayOut");

    private final String label;

    OperatorCheck(String label) {
        this.label = label;
    }

    public Violation violation(String detail) {
        return new Violation(label, detail);
    }
}
