package dev.pando.sqlite.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.campaigns.Campaigns;
import dev.pando.sqlite.simulation.Evidence.Goal;
import dev.pando.sqlite.simulation.Ledger.Place;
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

/** Runs a few seeds, or {@code -Dpando.seeds=COUNT} of them from {@code -Dpando.seed=FIRST}. */
@Tag("extended")
final class TransactionSeedsTest {
    private static final long FIRST_SEED = Long.getLong("pando.seed", 0);
    private static final int SEEDS = Integer.getInteger("pando.seeds", 4);

    /** A run of this many seeds must reach every {@link Goal}. */
    private static final int SEEDS_FOR_GOALS = 100;

    private static final Set<Goal> REACHED = EnumSet.noneOf(Goal.class);

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void seedPasses(long seed) {
        SimulationResult result = run(seed);

        if (result.violation() != null) {
            throw new AssertionError(
                    "-Dpando.seed=" + seed + " -Dpando.seeds=1 fails: "
                            + result.violation().getMessage(),
                    result.violation());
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
        Evidence evidence = new Evidence();
        SimulationOptions options = optionsOf(seed);
        SimulationResult result = Campaigns.runApplication(
                options,
                seed,
                (world, servers, onViolation) ->
                        new LedgerApplication(world, servers, onViolation, evidence, placeOf(seed), options));
        REACHED.addAll(evidence.reached);
        return result;
    }

    private static Place placeOf(long seed) {
        if (seed % 3 == 0) {
            return Place.TABLES;
        }
        return seed % 31 == 1 ? Place.SQLITE : Place.MEMORY;
    }

    private static SimulationOptions optionsOf(long seed) {
        Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
        faults.removeAll(FaultKind.MISTAKES); // these halt state machines on purpose
        faults.remove(FaultKind.RECREATE_GROUP); // the oracle needs each group's final state
        SimulationOptions options = SimulationOptions.DEFAULT
                .logUse(LogUse.FILES)
                .faults(faults)
                .often(Set.of(FaultKind.CRASH, FaultKind.PARTITION, FaultKind.TRANSFER))
                .faultTime(Duration.ofSeconds(10))
                .operationsPerSecond(20);
        return switch (Math.floorMod(seed, 10)) {
            case 1, 6 -> options.members(3, 3).witnesses(1);
            case 2 -> options.members(3, 4).logUse(LogUse.MACHINES).groups(2).standalone(seed % 40 != 12);
            default -> options.members(1, 4);
        };
    }
}
