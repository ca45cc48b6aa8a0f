package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testkit.plan.PlanGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class WitnessSeedsTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.members(3, 3).witnesses(1).operationsPerSecond(40);

    @Test
    @Tag("slow")
    void seedPassesAndDeterminesTheRun() {
        SimulationResult result = Simulation.run(OPTIONS, 3);

        assertThat(result.violation()).isNull();
        assertThat(Simulation.run(OPTIONS, 3)).isEqualTo(result);
    }

    @Test
    void shrinkingKeepsAFullMember() {
        SimulationOptions two = OPTIONS.plan(new PlanLimits(2, null, 0));
        SimulationOptions one = OPTIONS.plan(new PlanLimits(1, null, 0));

        assertThat(PlanGenerator.generate(two, 1).witnesses()).containsExactly(1);
        assertThat(PlanGenerator.generate(one, 1).witnesses()).isEmpty();
    }

    @Test
    void onlyRunsWithWitnessesHaveTheirGoals() {
        assertThat(Simulation.situations(OPTIONS))
                .contains("ONLY_WITNESS_HAD_NEWEST_ENTRIES", "SNAPSHOT_FROM_LEADING_WITNESS");
        assertThat(Simulation.situations(OPTIONS.operator(true))).contains("RECOVERED_FROM_WITNESS");
        assertThat(Simulation.situations(OPTIONS.witnesses(0))).noneMatch(goal -> goal.contains("WITNESS"));
    }

    @Test
    void witnessesMustBeAMinorityOfASingleCluster() {
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.witnesses(2));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.witnesses(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.groups(3));
    }
}
