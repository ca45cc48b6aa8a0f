package dev.pando.mutants;

/**
 * Who has caught a mutant, and where.
 *
 * @param catcher who
 * @param place what it can be asked by itself: a bound of the exploration, a seed, a class of tests; or {@link #ANYWHERE}
 */
record Catch(Catcher catcher, String place) {
    /** All that a catcher has, within its budget. */
    static final String ANYWHERE = "*";

    /** @param finding in which the catcher has noticed something */
    static Catch of(Catcher catcher, Finding finding) {
        String where = finding.where();
        return new Catch(
                catcher,
                switch (catcher) {
                    case EXPLORATION -> where;
                    case SIMULATION -> where.substring(where.lastIndexOf(' ') + 1);
                    case SCENARIOS, RULE_TESTS -> where.substring(0, where.lastIndexOf('.'));
                });
    }
}
