package dev.pando.testkit.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks, on virtual time, that no window or batching delay limits throughput between distant members. */
@Tag("extended")
final class RoundTripTest {
    private static final int IN_FLIGHT = 4_096;
    private static final long ROUND_TRIP_NANOS = 10_000_000;
    private static final int MEASURED_ROUNDS = 5;

    @ParameterizedTest
    @ValueSource(ints = {256, 1_000})
    void nearlyAllCommandsInFlightCompleteInEachRoundTrip(int bytes) {
        CountedCluster cluster = new CountedCluster(
                new CountedCluster.Timing(200_000, ROUND_TRIP_NANOS / 2, 1_000), CountedCluster.Api.STATE_MACHINE);
        cluster.runCommands(1, 1); // opens the session
        long[] completedNanos = new long[(MEASURED_ROUNDS + 1) * IN_FLIGHT];

        cluster.runCommands(
                completedNanos.length,
                IN_FLIGHT,
                bytes,
                completed -> completedNanos[completed - 1] = cluster.nowNanos());

        // The first round only fills the pipeline.
        long elapsedNanos = completedNanos[completedNanos.length - 1] - completedNanos[IN_FLIGHT - 1];
        assertThat((double) MEASURED_ROUNDS * ROUND_TRIP_NANOS / elapsedNanos)
                .as("throughput as a fraction of in flight / round trip")
                .isBetween(0.9, 1.0);
    }
}
