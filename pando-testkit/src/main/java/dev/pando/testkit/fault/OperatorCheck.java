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
