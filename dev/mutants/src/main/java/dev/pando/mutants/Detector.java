package dev.pando.mutants;

/** A kind of check that can catch a mutant. {@link Attempt} defines the order in which they run. */
enum Detector {
    /** Explores all event orders of the Raft core, within small bounds. */
    EXPLORATION("exploration"),
    /** Simulates whole clusters with seeded faults. */
    SIMULATION("simulation"),
    /** The scripted scenarios on simulated hosts, each aimed at one bug. */
    SCENARIOS("scenarios"),
    /** The mutated module's own tests. */
    RULE_TESTS("rule tests");

    private final String label;

    /** Returns whether this detector runs JUnit tests. */
    boolean isTests() {
        return this == SCENARIOS || this == RULE_TESTS;
    }

    Detector(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }
}
