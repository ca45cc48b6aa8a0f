package dev.pando.campaigns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.shrink.Shrinker;
import dev.pando.testkit.shrink.Shrunk;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random simulations of hosts with several groups, in which a simulated operator recovers groups that have lost
 * their majority. A run records by name the situations that it has reached.
 */
@Tag("slow")
final class FleetOperatorSeedsTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.operator(true).groups(3).members(3, 5);
    private static final long SEED = 3;

    @Test
    void seedsPassAndBringLostHostsBackAfterARecovery() {
        List<SimulationResult> results = LongStream.rangeClosed(1, 5)
                .mapToObj(seed -> Campaigns.run(OPTIONS, seed))
                .toList();

        assertThat(results).allSatisfy(result -> assertThat(result.violation()).isNull());
        assertThat(results)
                .anySatisfy(result -> assertThat(result.reached()).containsKeys("RECOVERY_RAN", "LOST_HOST_RETURNED"));
    }

    @Test
    void runShrinksToFewerFaultsAndReplaysExactly() {
        SimulationResult whole = failAtRecovery(OPTIONS);

        Shrinker shrinker =
                new Shrinker(FleetOperatorSeedsTest::failAtRecovery, /* maxRuns= */ 20, /* mayContinue= */ () -> true);
        Shrunk shrunk = shrinker.shrink(OPTIONS, whole);

        assertThat(shrunk.result().virtualNanos()).isLessThan(whole.virtualNanos());
        assertThat(shrunk.result().faults()).hasSizeLessThan(whole.faults().size());
        assertThat(failAtRecovery(shrunk.options()).traceHash())
                .isEqualTo(shrunk.result().traceHash());
    }

    @Test
    void seedDeterminesTheRun() {
        assertThat(Campaigns.run(OPTIONS, SEED)).isEqualTo(Campaigns.run(OPTIONS, SEED));
    }

    /** Treats a recovery as a violation, to give the shrinker something to keep. */
    private static SimulationResult failAtRecovery(SimulationOptions options) {
        SimulationResult run = Campaigns.run(options, SEED);
        Violation violation =
                run.reached().containsKey("RECOVERY_RAN") ? new Violation("Test", "a recovery ran") : null;
        return new SimulationResult(
                run.seed(),
                violation,
                run.members(),
                run.virtualNanos(),
                run.operations(),
                run.leaderChanges(),
                run.plannedFaults(),
                run.faults(),
                run.reached(),
                run.traceHash());
    }
}
