package dev.pando.testkit.fault;

import dev.pando.testkit.Violation;

/** The checks of a run with a simulated operator. */
public enum OperatorCheck {
    /** A linearizable read misses an acknowledged write, and no confirmed plan or destroyed quorum accounts for it. */
    NO_SILENT_LOSS("NoSilentLoss"),
    /** A client or host that has seen a successor is served by its predecessor. */
    NO_WAY_BACK("NoWayBack"),
    /** Pando deletes the last copy of acknowledged data, and no command named it. */
    THE_LAST_COPY("TheLastCopy"),
    /** A result contradicts an acknowledged one, and no skip or restore accounts for it. */
    NO_CONTRADICTION("NoContradiction"),
    /** A command that never failed is skipped, or a skip undoes a command that a responsive member has applied. */
    NO_WRONG_SKIP("NoWrongSkip"),
    /** A state that is known to have diverged reaches a caller, another member or a backup. */
    NO_KNOWN_WRONG_STATE("NoKnownWrongState"),
    /** A member halts or stops although its application gave no cause. */
    NO_FALSE_HALT("NoFalseHalt"),
    /** Two commands get the same random number. */
    DISTINCT_IDS("DistinctIds"),
    /** A member whose store stalls stays ready, or keeps leading beside healthy voters. */
    NO_STUCK_LEADER("NoStuckLeader"),
    /** Following the remedies does not end in a healthy cluster. */
    A_WAY_OUT("AWayOut");

    private final String label;

    OperatorCheck(String label) {
        this.label = label;
    }

    public Violation violation(String detail) {
        return new Violation(label, detail);
    }
}
