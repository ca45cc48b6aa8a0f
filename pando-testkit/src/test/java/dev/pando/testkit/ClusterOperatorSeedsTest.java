package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.shrink.Replay;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ClusterOperatorSeedsTest {
    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT.operator(true);

    @Test
    void seedsPassAndMostBringALostMemberBackAfterARecovery() {
        List<SimulationResult> results = LongStream.rangeClosed(1, 12)
                .mapToObj(seed -> Simulation.run(OPTIONS, seed))
                .toList();

        assertThat(results).allSatisfy(result -> assertThat(result.violation()).isNull());
        assertThat(results)
                .filteredOn(result -> result.reached().containsKey("LOST_HOST_RETURNED"))
                .hasSizeGreaterThan(4);
    }

    @Test
    void seedDeterminesTheRun() {
        assertThat(Simulation.run(OPTIONS, 3)).isEqualTo(Simulation.run(OPTIONS, 3));
    }

    @Test
    void replayNamesTheMode() {
        assertThat(Replay.arguments(OPTIONS, 3)).containsExactly("--seed", "3", "--operator");
    }
}
