package dev.pando.jdbc.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.campaigns.Campaigns;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the JDBC driver in the deterministic simulator, with faults: a few seeds by default, or
 * {@code -Dpando.seeds=COUNT} of them from {@code -Dpando.seed=FIRST}.
 */
@Tag("extended")
final class DriverSeedsTest {
    private static final long FIRST_SEED = Long.getLong("pando.seed", 0);
    private static final int SEEDS = Integer.getInteger("pando.seeds", 8);

    /** A run of this many seeds must reach every {@link Goal}. */
    private static final int SEEDS_FOR_GOALS = 300;

    private static final Set<Goal> REACHED = EnumSet.noneOf(Goal.class);

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void seedPasses(long seed) {
        SimulationResult result = run(seed);

        if (result.violation() != null) {
            String command = "-Dpando.seed=" + seed + " -Dpando.seeds=1";
            throw new AssertionError(command + " fails: " + result.violation().getMessage(), result.violation());
        }
        assertThat(result.operations()).isPositive();
    }

    @Test
    @Tag("slow")
    void seedDeterminesTheRun() {
        assertThat(run(1).traceHash()).isEqualTo(run(1).traceHash());
    }

    @AfterAll
    static void longRunReachesEveryGoal() {
        if (SEEDS >= SEEDS_FOR_GOALS) {
            assertThat(REACHED).containsExactly(Goal.values());
        }
    }

    private static SimulationResult run(long seed) {
        boolean isCalm = seed % 4 == 0;
        Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
        faults.removeAll(FaultKind.MISTAKES); // these halt state machines on purpose
        Set<FaultKind> frequent = Set.of(FaultKind.ISOLATION, FaultKind.PAUSE, FaultKind.LOSS, FaultKind.TRANSFER);
        int minMembers = seed % 8 == 1 ? 1 : 3;
        SimulationOptions options = SimulationOptions.DEFAULT
                .logUse(LogUse.FILES)
                .members(minMembers, 4)
                .faults(isCalm ? Set.of(FaultKind.TRANSFER) : faults)
                .often(isCalm ? Set.of(FaultKind.TRANSFER) : frequent)
                .faultTime(Duration.ofSeconds(10))
                .operationsPerSecond(40);
        return Campaigns.runApplication(
                options,
                seed,
                (world, servers, onViolation) -> new DriverApplication(world, onViolation, REACHED, isCalm));
    }
}
