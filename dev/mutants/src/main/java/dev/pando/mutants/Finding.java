package dev.pando.mutants;

/**
 * The result of running one detector.
 *
 * @param kind whether the detector caught the mutant
 * @param where the failing bound, seed or test, if any
 * @param after the work done, such as {@code 17 seeds}
 * @param message the failure message
 * @param seconds the elapsed time, including the start of the process
 */
record Finding(Kind kind, String where, String after, String message, double seconds) {
    /** Returns the same detector's later finding, with the times of both added up. */
    Finding then(Finding later) {
        return new Finding(later.kind, later.where, later.after, later.message, seconds + later.seconds);
    }

    /** How the detector's run ended. */
    enum Kind {
        CAUGHT,
        NOTHING,
        /** The detector is not available. */
        UNAVAILABLE,
        /** The detector itself failed. */
        FAILED
    }
}
