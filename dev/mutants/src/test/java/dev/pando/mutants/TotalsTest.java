package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A run may demand that a minimum share of the mutants is caught without the mutated module's own tests (the rule
 * tests). Mutants of modules that the simulator does not run, such as HTTP, must not count against that share.
 */
final class TotalsTest {
    @Test
    void requiredShareCountsOnlySimulatedMutants() {
        Outcome bySimulation = caught(SourceModule.RAFT, Detector.SIMULATION);
        Outcome missedBySimulation = caught(SourceModule.RAFT, Detector.RULE_TESTS);
        Outcome notSimulated = caught(SourceModule.HTTP, Detector.RULE_TESTS);

        assertThat(Totals.of(List.of(bySimulation, notSimulated)).isGood(/* isShareDemanded= */ true))
                .isTrue();
        assertThat(Totals.of(List.of(bySimulation, missedBySimulation)).isGood(/* isShareDemanded= */ true))
                .isFalse();
    }

    private static Outcome caught(SourceModule module, Detector detector) {
        Mutant mutant = Mutant.of("any-bug", "A bug.", module.edit("Any", "true", "false"));
        Finding finding = new Finding(Finding.Kind.CAUGHT, "", "", "", 1);
        return new Outcome(mutant, Outcome.State.CAUGHT, Map.of(detector, finding), "");
    }
}
