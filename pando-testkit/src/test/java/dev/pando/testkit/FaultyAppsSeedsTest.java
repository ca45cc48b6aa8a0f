package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class FaultyAppsSeedsTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.operator(true).faultyApps(true);

    @Test
    void seedsPassAndReachTheMainDefects() {
        List<SimulationResult> results = LongStream.rangeClosed(1, 12)
                .mapToObj(seed -> Simulation.run(OPTIONS, seed))
                .toList();

        assertThat(results).allSatisfy(result -> assertThat(result.violation()).isNull());
        assertThat(results.stream().flatMap(result -> result.reached().keySet().stream()))
                .contains("INSTANCE_REUSED", "DIVERGED_MEMBER_HALTED", "DEADLINE_FAILED");
    }

    @Test
    void seedDeterminesTheRun() {
        assertThat(Simulation.run(OPTIONS, 3)).isEqualTo(Simulation.run(OPTIONS, 3));
    }

    @Test
    void faultyApplicationsNeedTheOperatorOfASingleCluster() {
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.operator(false));
        assertThatIllegalArgumentException().isThrownBy(() -> OPTIONS.groups(3));
    }
}
