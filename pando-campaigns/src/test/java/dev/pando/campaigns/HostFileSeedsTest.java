package dev.pando.campaigns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs random simulations of hosts whose state machines keep their state in files. */
@Tag("slow")
final class HostFileSeedsTest {
    private static final SimulationOptions FILES = SimulationOptions.DEFAULT
            .logUse(LogUse.FILES)
            .members(3, 3)
            .faultTime(Duration.ofSeconds(6))
            .operationsPerSecond(80)
            .groups(1)
            .standalone(true);

    /** Not every seed opens a state machine from a checkpoint, so the test tries seeds until one does. */
    private static final int MAX_SEEDS = 40;

    @Test
    void hostsRunStateMachinesInFiles() {
        boolean hasOpenedCheckpoint = false;
        for (int seed = 1; seed <= MAX_SEEDS && !hasOpenedCheckpoint; seed++) {
            SimulationResult result = Campaigns.run(FILES, seed);
            assertThat(result.violation()).as("seed %d", seed).isNull();
            hasOpenedCheckpoint = result.reached().containsKey("OPENED_FROM_CHECKPOINT");
        }
        assertThat(hasOpenedCheckpoint).isTrue();
    }
}
