package dev.pando.campaigns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.replay.Replay;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random simulations of one cluster in which a simulated operator also acts: for example, it recovers the cluster
 * after a majority is lost. A run records by name the situations that it has reached.
 */
@Tag("slow")
final class ClusterOperatorSeedsTest {
    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT.operator(true);
    private static final long SEED = 3;

    @Test
    void seedsPassAndMostBringALostMemberBackAfterARecovery() {
        List<SimulationResult> results = LongStream.rangeClosed(1, 12)
                .mapToObj(seed -> Campaigns.run(OPTIONS, seed))
                .toList();

        assertThat(results).allSatisfy(result -> assertThat(result.violation()).isNull());
        assertThat(results)
                .filteredOn(result -> result.reached().containsKey("LOST_HOST_RETURNED"))
                .hasSizeGreaterThan(4);
    }

    @Test
    void seedDeterminesTheRun() {
        assertThat(Campaigns.run(OPTIONS, SEED)).isEqualTo(Campaigns.run(OPTIONS, SEED));
    }

    @Test
    void replayNamesTheMode() {
        assertThat(Replay.arguments(OPTIONS, 3)).containsExactly("--seed", "3", "--operator");
    }
}
