package dev.pando.mutants;

/**
 * The check that caught a mutant.
 *
 * @param detector the kind of check
 * @param place an exploration bound, a seed, a test class, or {@link #ANYWHERE}
 */
record Catch(Detector detector, String place) {
    /** Selects all of a detector's checks, within its budget. */
    static final String ANYWHERE = "*";

    /** @param finding a finding in which the detector caught the mutant */
    static Catch of(Detector detector, Finding finding) {
        String where = finding.where();
        return new Catch(
                detector,
                switch (detector) {
                    case EXPLORATION -> where;
                    case SIMULATION -> where.substring(where.lastIndexOf(' ') + 1);
                    case SCENARIOS, RULE_TESTS -> where.substring(0, where.lastIndexOf('.'));
                });
    }
}
