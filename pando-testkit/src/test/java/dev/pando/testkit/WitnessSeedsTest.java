package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testkit.plan.PlanGenerator;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the simulator's option for witnesses. A witness is a voter that stores the log and snapshots, but runs no state
 * machine. The other members are full members.
 *
 * <p>A goal is a situation that runs with given options should reach. Shrinking reduces a failing run, for example to
 * fewer members.
 */
final class WitnessSeedsTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.members(3, 3).witnesses(1).operationsPerSecond(40);
    private static final long SEED = 3;

    @Test
    @Tag("slow")
    void seedPassesAndDeterminesTheRun() {
        SimulationResult result = Simulation.run(OPTIONS, SEED);

        assertThat(result.violation()).isNull();
        assertThat(Simulation.run(OPTIONS, SEED)).isEqualTo(result);
    }

    @Test
    @Tag("slow")
    void clusterWithAWitnessIsUpgraded() {
        Optional<SimulationResult> upgrade = LongStream.range(1, 100)
                .filter(seed -> PlanGenerator.generate(OPTIONS, seed).olderPerMille() > 0)
                .mapToObj(seed -> Simulation.run(OPTIONS, seed))
                .filter(result -> result.reached().containsKey("LEVEL_RAISED"))
                .findFirst();

        assertThat(upgrade).isPresent();
        assertThat(upgrade.get().violation()).isNull();
    }

    @Test
    void shrinkingKeepsAFullMember() {
        SimulationOptions twoMembers =
                OPTIONS.plan(new PlanLimits(/* members= */ 2, /* faults= */ null, /* operations= */ 0));
        SimulationOptions oneMember =
                OPTIONS.plan(new PlanLimits(/* members= */ 1, /* faults= */ null, /* operations= */ 0));

        assertThat(PlanGenerator.generate(twoMembers, /* seed= */ 1).witnesses())
                .containsExactly(1);
        assertThat(PlanGenerator.generate(oneMember, /* seed= */ 1).witnesses()).isEmpty();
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
