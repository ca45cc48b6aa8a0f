package dev.pando.campaigns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random simulations in which the application has defects, such as a state machine that diverges or throws at a
 * deadline. A simulated operator responds to them. A run records by name the situations that it has reached.
 */
@Tag("slow")
final class FaultyAppsSeedsTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.operator(true).faultyApps(true);
    private static final long SEED = 3;

    @Test
    void seedsPassAndReachTheMainDefects() {
        List<SimulationResult> results = LongStream.rangeClosed(1, 12)
                .mapToObj(seed -> Campaigns.run(OPTIONS, seed))
                .toList();

        assertThat(results).allSatisfy(result -> assertThat(result.violation()).isNull());
        assertThat(results.stream().flatMap(result -> result.reached().keySet().stream()))
                .contains("INSTANCE_REUSED", "DIVERGED_MEMBER_HALTED", "DEADLINE_FAILED");
    }

    @Test
    void seedsWithAWitnessPassAndStopAFaultyRollout() {
        SimulationOptions options = OPTIONS.members(3, 3).witnesses(1).faults(Set.of(FaultKind.OPERATOR_ACTION));
        List<SimulationResult> results = LongStream.rangeClosed(1, 6)
                .mapToObj(seed -> Campaigns.run(options, seed))
                .toList();

        assertThat(results).allSatisfy(result -> assertThat(result.violation()).isNull());
        assertThat(results.stream().flatMap(result -> result.reached().keySet().stream()))
                .contains("ROLLOUT_FINISHED", "WRONG_REPLAY_KEPT_UNREADY", "STATE_REPLACED");
    }

    @Test
    void seedDeterminesTheRun() {
        assertThat(Campaigns.run(OPTIONS, SEED)).isEqualTo(Campaigns.run(OPTIONS, SEED));
    }

    @Test
    void faultyApplicationsNeedTheOperatorOfASingleCluster() {
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.operator(false));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.groups(3));
    }
}
