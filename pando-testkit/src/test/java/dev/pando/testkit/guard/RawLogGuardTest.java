package dev.pando.testkit.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.guard.CountedCluster.Api;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link GuardTest}'s counts for a raw log, with a subscriber on each member, to a state machine's. */
@Tag("slow")
final class RawLogGuardTest {
    private static final int ENTRIES = 8_000;
    private static final int MEMBERS = 3;

    /**
     * The two runs differ slightly in where heartbeats and batch boundaries fall, and in the classes that they load.
     */
    private static final double NOISE = 1.05;

    /**
     * What a subscriber allocates to read a payload of any size: an {@code Entry}, its {@code LogEntry} and a buffer
     * that takes three objects to create. Escape analysis elides most of them, but this module's tests run without it.
     */
    private static final int VIEW_BYTES = 16 + 24 + 3 * 56;

    /** What {@link Counter}'s codec allocates instead: a copy of the command. */
    private static final int COPY_BYTES = 16 + 256;

    @ParameterizedTest
    @ValueSource(ints = {16, 4_096})
    void aRawLogCostsNoMoreThanAStateMachine(int inFlight) {
        double[] limits = costPerEntry(Api.STATE_MACHINE, inFlight);
        limits[limits.length - 1] += MEMBERS * (VIEW_BYTES - COPY_BYTES) / 1e3;

        double[] costs = costPerEntry(Api.RAW_LOG, inFlight);

        for (int i = 0; i < costs.length; i++) {
            assertThat(costs[i])
                    .as("column %d of %s, with limits %s", i, Arrays.toString(costs), Arrays.toString(limits))
                    .isLessThanOrEqualTo(NOISE * limits[i]);
        }
    }

    private static double[] costPerEntry(Api api, int inFlight) {
        CountedCluster cluster = new CountedCluster(CountedCluster.Timing.LOCAL, api);
        cluster.runCommands(1, 1); // opens the session
        double[] before = cluster.tally().soFar();
        cluster.runCommands(ENTRIES, inFlight);
        double[] costs = cluster.tally().soFar();
        Arrays.setAll(costs, i -> (costs[i] - before[i]) / ENTRIES);
        assertThat(cluster.entriesRead()).isEqualTo(api == Api.RAW_LOG ? MEMBERS * (ENTRIES + 1) : 0);
        return costs;
    }
}
