package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Checks the order in which the detectors try to catch a mutant, and the budget that each gets. */
final class AttemptTest {
    private static final Budget ALL = new Budget(/* seeds= */ 200, /* states= */ 8_000_000, /* seconds= */ 600);
    private static final Budget SHARE = new Budget(/* seeds= */ 20, /* states= */ 800_000, /* seconds= */ 600);

    @Test
    void explorationsAndSeedsGetASmallShareFirst() {
        assertThat(Attempt.inOrder(null, ALL))
                .containsExactly(
                        new Attempt(Detector.EXPLORATION, SHARE),
                        new Attempt(Detector.SIMULATION, SHARE),
                        new Attempt(Detector.SCENARIOS, ALL),
                        new Attempt(Detector.EXPLORATION, ALL),
                        new Attempt(Detector.SIMULATION, ALL),
                        new Attempt(Detector.RULE_TESTS, ALL));
    }

    @Test
    void lastDetectorRunsFirstAtItsRecordedPlaceAndThenEverywhere() {
        assertThat(Attempt.inOrder(new Catch(Detector.RULE_TESTS, Catch.ANYWHERE), ALL))
                .containsExactly(
                        new Attempt(Detector.RULE_TESTS, ALL),
                        new Attempt(Detector.EXPLORATION, SHARE),
                        new Attempt(Detector.SIMULATION, SHARE),
                        new Attempt(Detector.SCENARIOS, ALL),
                        new Attempt(Detector.EXPLORATION, ALL),
                        new Attempt(Detector.SIMULATION, ALL));
        assertThat(Attempt.inOrder(new Catch(Detector.SIMULATION, "17"), ALL))
                .containsExactly(
                        new Attempt(Detector.SIMULATION, "17", ALL),
                        new Attempt(Detector.SIMULATION, ALL),
                        new Attempt(Detector.EXPLORATION, SHARE),
                        new Attempt(Detector.SCENARIOS, ALL),
                        new Attempt(Detector.EXPLORATION, ALL),
                        new Attempt(Detector.RULE_TESTS, ALL));
    }

    @Test
    void budgetShareHasAtLeastOneSeedAndState() {
        assertThat(new Budget(5, 7, 600).share()).isEqualTo(new Budget(1, 1, 600));
    }
}
