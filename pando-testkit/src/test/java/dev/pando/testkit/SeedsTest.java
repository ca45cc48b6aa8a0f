package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs fixed seeds, each a whole cluster with its faults. For more seeds, run {@code ./pando sim --seeds N}, or {@code
 * mvn verify -Pfull -pl pando-testkit -am -Dpando.seeds=1000 -Dpando.seed=1}.
 */
final class SeedsTest {
    private static final int SEEDS = Integer.getInteger("pando.seeds", 100);
    private static final int SHORT_SIMULATION_SEEDS = Sweep.isSampled() ? 2 : 12;
    private static final long FIRST_SEED = Long.getLong("pando.seed", 1);

    @Test
    void aShortSimulationFindsNoViolation() {
        List<SimulationResult> results = simulate(SHORT_SIMULATION_SEEDS);
        assertThat(violations(results)).isEmpty();
        assertThat(results).as("seeds that count").anyMatch(SimulationResult::counts);
    }

    @Test
    @Tag("slow")
    @Timeout(900)
    void noSeedFindsAViolation() {
        List<SimulationResult> results = simulate(SEEDS);
        assertThat(violations(results)).isEmpty();
        if (SEEDS >= 100) {
            SortedMap<String, Integer> reached = new TreeMap<>();
            for (SimulationResult result : results) {
                result.reached().forEach((situation, count) -> reached.merge(situation, count, Integer::sum));
            }
            long counting = results.stream().filter(SimulationResult::counts).count();
            assertThat(counting).as("seeds that count").isGreaterThan(SEEDS * 4L / 5);
            assertThat(reached.keySet()).hasSizeGreaterThanOrEqualTo(25);
        }
    }

    /** In this seed, a repair discards a corrupt entry that a snapshot covers, and a restart brings the entry back. */
    @Test
    @Tag("slow")
    void corruptEntryThatReturnsAfterItsRepairIsNoViolation() {
        assertThat(Simulation.run(SimulationOptions.DEFAULT, 11750116).violation())
                .isNull();
    }

    /** In this seed, the alarm ends while the operator's request to replace the leader's state still waits. */
    @Test
    @Tag("slow")
    void finalCallsWaitForARequestedReplacement() {
        assertThat(Simulation.run(SimulationOptions.DEFAULT, 13510045).violation())
                .isNull();
    }

    private static List<SimulationResult> simulate(int seeds) {
        return LongStream.range(FIRST_SEED, FIRST_SEED + seeds)
                .parallel()
                .mapToObj(seed -> Simulation.run(SimulationOptions.DEFAULT, seed))
                .toList();
    }

    private static List<String> violations(List<SimulationResult> results) {
        List<String> violations = new ArrayList<>();
        for (SimulationResult result : results) {
            if (result.violation() != null) {
                violations.add("./pando sim --seed " + result.seed() + ": "
                        + Objects.requireNonNull(result.violation()).getMessage());
            }
        }
        return violations;
    }
}
