package dev.pando.campaigns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.replay.Replay;
import dev.pando.testkit.trace.TraceText;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs fixed seeds of hosts with many groups. For more, run {@code ./pando sim --groups 4 --seeds N}. */
@Tag("slow")
final class HostSeedsTest {
    private static final SimulationOptions FULL =
            SimulationOptions.DEFAULT.members(3, 5).groups(3).standalone(true).operationsPerSecond(60);
    private static final SimulationOptions SHORT = FULL.groups(2).faultTime(Duration.ofSeconds(8));

    @Test
    void aFewSeedsFindNoViolationAndReplayExactly() {
        List<SimulationResult> results = simulate(SHORT, 2);

        assertThat(results.stream().map(SimulationResult::traceHash)).doesNotHaveDuplicates();
        StringBuilder trace = new StringBuilder();
        assertThat(Campaigns.run(SHORT, 1, new TraceText(trace))).isEqualTo(results.get(0));
        assertThat(trace).contains("Quiesce in g1", "g0: wakes after", "g1: commits", "is asked to JOIN g1");
    }

    @Test
    void noSeedFindsAViolation() {
        List<SimulationResult> results = simulate(FULL, 12);

        assertThat(results.stream().flatMap(result -> result.faults().keySet().stream()))
                .contains("CRASH_IN_REPLAY", "CLOSE_REPLICA", "FULL_DISK", "POISON_COMMAND");
        assertThat(results.stream().flatMap(result -> result.reached().keySet().stream()))
                .contains("GROUP_DELETED", "REPLICA_REPLACED", "SNAPSHOT_INSTALLED");
    }

    @Test
    void fleetSeedsFindNoViolationAndReplayExactly() {
        SimulationOptions options = FULL.standalone(false).members(4, 5).faultTime(Duration.ofSeconds(15));

        List<SimulationResult> results = simulate(options, 6);

        assertThat(results.stream().flatMap(result -> result.reached().keySet().stream()))
                .contains("GROUP_DELETED", "HOST_DRAINED", "OPERATION_INHERITED");
        StringBuilder trace = new StringBuilder();
        assertThat(Campaigns.run(options, 2, new TraceText(trace))).isEqualTo(results.get(1));
        assertThat(trace).contains("submits ENSURE of [g0, g1, g2]", "_fleet: commits");
    }

    /** One seed leaves a learner without an address, and the other an fsync failure that no call has met yet. */
    @ParameterizedTest
    @ValueSource(longs = {41003303, 41003177})
    void faultsWhoseEffectsOutlastTheHealingAreRepaired(long seed) {
        SimulationOptions options = SimulationOptions.DEFAULT
                .members(3, 5)
                .groups(3)
                .standalone(true)
                .often(Set.of(
                        FaultKind.CRASH_IN_REPLAY,
                        FaultKind.CORRUPT_JOURNAL,
                        FaultKind.LARGE_WRITES,
                        FaultKind.TORN_JOURNAL));

        assertThat(Campaigns.run(options, seed).violation()).isNull();
    }

    /** In this seed, the operator asks for a skip on a restarted replica that has yet to replay an earlier request. */
    @Test
    void rejectionOfASkipThatIsAlreadyCommittedIsNoViolation() {
        SimulationOptions options = SimulationOptions.DEFAULT.members(3, 5).groups(3);

        assertThat(Campaigns.run(options, 202701020001L).violation()).isNull();
    }

    @Test
    void rawLogOrTooManyGroupsIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SHORT.logUse(LogUse.RAW))
                .withMessageContaining("not a raw log");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SHORT.groups(101))
                .withMessage("The number of groups must be 0 to 100, but was 101.");
    }

    private static List<SimulationResult> simulate(SimulationOptions options, int seeds) {
        List<SimulationResult> results = LongStream.rangeClosed(1, seeds)
                .parallel()
                .mapToObj(seed -> Campaigns.run(options, seed))
                .toList();
        for (SimulationResult result : results) {
            assertThat(result.violation())
                    .as("./pando sim %s", String.join(" ", Replay.arguments(options, result.seed())))
                    .isNull();
        }
        return results;
    }
}
