package dev.pando.mutants;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result for one mutant.
 *
 * @param state the verdict
 * @param findings the finding of each detector that ran
 * @param trouble why the mutant is unusable or undecided; otherwise empty
 */
record Outcome(Mutant mutant, State state, Map<Detector, Finding> findings, String trouble) {
    /** The verdict on a mutant. */
    enum State {
        CAUGHT("caught"),
        SURVIVED("SURVIVED"),
        APPLIES_NO_MORE("APPLIES NO MORE"),
        DOES_NOT_COMPILE("DOES NOT COMPILE"),
        /** A detector failed, or reports a failure for the unmodified code too. */
        UNDECIDED("UNDECIDED");

        private final String label;

        State(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }
    }

    Outcome {
        findings = new TreeMap<>(findings);
    }

    static Outcome unusable(Mutant mutant, UnusableMutantException why) {
        return new Outcome(mutant, why.state(), Map.of(), String.valueOf(why.getMessage()));
    }

    /** Returns the first detector that caught the mutant, or null if the state is not {@code CAUGHT}. */
    @Nullable Detector caughtBy() {
        if (state != State.CAUGHT) {
            return null;
        }
        for (Map.Entry<Detector, Finding> entry : findings.entrySet()) {
            if (entry.getValue().kind() == Finding.Kind.CAUGHT) {
                return entry.getKey();
            }
        }
        return null;
    }

    boolean isCaughtWithoutRuleTests() {
        Detector detector = caughtBy();
        return detector != null && detector != Detector.RULE_TESTS;
    }

    /** Returns whether a seeded test in the core's {@code net} package, which runs last, made the catch. */
    boolean isCaughtByNetAlone() {
        Finding finding = caughtBy() == Detector.RULE_TESTS ? findings.get(Detector.RULE_TESTS) : null;
        return finding != null && finding.where().contains(".net.");
    }

    /** Returns the total time of all detectors. */
    double seconds() {
        return findings.values().stream().mapToDouble(Finding::seconds).sum();
    }
}
