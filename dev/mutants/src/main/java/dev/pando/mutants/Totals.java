package dev.pando.mutants;

import java.util.List;
import java.util.Locale;

/**
 * Counts the mutants by outcome.
 *
 * @param caught caught by any detector
 * @param caughtWithoutRuleTests caught by exploration, simulation or a scenario
 * @param caughtByNetAlone caught only by the core's seeded network tests
 * @param survived caught by no detector
 * @param unusable outdated, uncompilable or undecided
 * @param simulated not restricted to the rule tests
 */
record Totals(int caught, int caughtWithoutRuleTests, int caughtByNetAlone, int survived, int unusable, int simulated) {
    static final int LEAST_PERCENT_WITHOUT_RULE_TESTS = 75;

    static Totals of(List<Outcome> outcomes) {
        int caught = 0;
        int withoutRuleTests = 0;
        int byNetAlone = 0;
        int survived = 0;
        int simulated = 0;
        for (Outcome outcome : outcomes) {
            caught += outcome.state() == Outcome.State.CAUGHT ? 1 : 0;
            withoutRuleTests += outcome.isCaughtWithoutRuleTests() ? 1 : 0;
            byNetAlone += outcome.isCaughtByNetAlone() ? 1 : 0;
            survived += outcome.state() == Outcome.State.SURVIVED ? 1 : 0;
            simulated += outcome.mutant().detectors().contains(Detector.SIMULATION) ? 1 : 0;
        }
        return new Totals(
                caught, withoutRuleTests, byNetAlone, survived, outcomes.size() - caught - survived, simulated);
    }

    int all() {
        return caught + survived + unusable;
    }

    double percentWithoutRuleTests() {
        return simulated == 0 ? 100 : 100.0 * caughtWithoutRuleTests / simulated;
    }

    /** @param isShareDemanded whether a minimum share must have been caught without the rule tests */
    boolean isGood(boolean isShareDemanded) {
        boolean isShareReached = percentWithoutRuleTests() >= LEAST_PERCENT_WITHOUT_RULE_TESTS;
        return survived == 0 && unusable == 0 && (isShareReached || !isShareDemanded);
    }

    String text(boolean isShareDemanded) {
        String demand = isShareDemanded ? ", " + LEAST_PERCENT_WITHOUT_RULE_TESTS + " % are demanded" : "";
        return String.format(
                Locale.ROOT,
                "%d mutants: %d caught (%d by the net alone), %d survived, %d could not be tried; without the rule tests %d"
                        + " of %d simulated (%.0f %%%s).",
                all(),
                caught,
                caughtByNetAlone,
                survived,
                unusable,
                caughtWithoutRuleTests,
                simulated,
                percentWithoutRuleTests(),
                demand);
    }
}
