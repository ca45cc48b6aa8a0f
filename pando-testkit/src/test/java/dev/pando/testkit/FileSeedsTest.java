package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random simulations whose state machines keep their state in files. A run records by name the situations that it
 * has reached. For more seeds, run {@code ./pando sim --log files --seeds N}.
 */
@Tag("slow")
final class FileSeedsTest {
    private static final SimulationOptions FILES = SimulationOptions.DEFAULT
            .logUse(LogUse.FILES)
            .members(3, 3)
            .faultTime(Duration.ofSeconds(6))
            .operationsPerSecond(80);

    private static final int MAX_SEEDS = 40;

    /** Runs one seed after another until every situation has occurred. No run may violate an invariant. */
    private static void assertReaches(SimulationOptions options, String... situations) {
        Set<String> missing = new TreeSet<>(List.of(situations));
        for (int seed = 1; seed <= MAX_SEEDS && !missing.isEmpty(); seed++) {
            SimulationResult result = Simulation.run(options, seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            missing.removeAll(result.reached().keySet());
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void stateSurvivesCrashesAndCorruption() {
        assertReaches(
                FILES.faults(Set.of(FaultKind.CRASH, FaultKind.CRASH_IN_WRITE, FaultKind.BIT_ROT)),
                "CRASHED_AFTER_BATCH",
                "CRASHED_IN_CHECKPOINT",
                "CRASHED_BEFORE_RENAME",
                "CHECKPOINT_FILE_CORRUPTED");
    }

    @Test
    void factoryThatCannotOpenItsCheckpointHaltsOnlyItsStateMachine() {
        assertReaches(FILES.faults(Set.of(FaultKind.FAILED_RESTORE)), "RESTORE_FAILED", "OPENED_FROM_CHECKPOINT");
    }

    @Test
    void sameSeedGivesTheSameRun() {
        assertThat(Simulation.run(FILES, 1)).isEqualTo(Simulation.run(FILES, 1));
    }
}
