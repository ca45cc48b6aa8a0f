package dev.pando.testkit.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.guard.CountedCluster.Route;
import dev.pando.testkit.guard.CountedCluster.Timing;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks, on virtual time, that callers share the fsyncs of a slow disk, and that no other load pays for that. */
@Tag("extended")
final class SlowDiskTest {
    private static final long SYNC_NANOS = 4_000_000;
    private static final Timing NEARBY = new Timing(SYNC_NANOS, 100_000, 50_000);

    private static CountedCluster start(Route route, Timing timing) {
        CountedCluster cluster = new CountedCluster(route, timing, CountedCluster.Api.STATE_MACHINE);
        cluster.runCommands(16, 1); // opens the sessions, and measures the disk
        return cluster;
    }

    /** Returns the mean time between two commands of one caller, in fsyncs. */
    private static double syncsPerCommand(CountedCluster cluster, int callers) {
        int rounds = 30;
        long[] completedNanos = new long[(rounds + 10) * callers];
        cluster.runCommands(
                completedNanos.length, callers, 256, count -> completedNanos[count - 1] = cluster.nowNanos());
        return (double) (completedNanos[(rounds + 5) * callers] - completedNanos[5 * callers]) / rounds / SYNC_NANOS;
    }

    @ParameterizedTest
    @EnumSource
    void sixteenCallersWaitForOneFsync(Route route) {
        assertThat(syncsPerCommand(start(route, NEARBY), 16)).isBetween(1.0, 1.5);
    }

    @Test
    void loneCallerIsNotHeld() {
        assertThat(syncsPerCommand(start(Route.LEADER, NEARBY), 1)).isBetween(1.0, 1.11);
    }

    @Test
    void callersAtADistantFollowerWaitOnlyForOneRoundTripAndOneFsync() {
        Timing distant = new Timing(SYNC_NANOS, 2 * SYNC_NANOS, 50_000);

        assertThat(syncsPerCommand(start(Route.FOLLOWER, distant), 16)).isBetween(5.0, 5.3);
    }

    /** Without any holding, a command waits for at most the fsync in progress and its own. */
    @ParameterizedTest
    @CsvSource({"0.5, true", "1.1, false", "2, true", "2.3, false", "8, true"})
    void independentArrivalsAreRarelyHeld(double perSync, boolean isRandom) {
        CountedCluster cluster = start(Route.LEADER, NEARBY);
        Random random = new Random(1);
        LongSupplier interval = () -> (long) (SYNC_NANOS / perSync * (isRandom ? random.nextExponential() : 1));
        cluster.runArrivals((int) (100 * perSync), interval);

        List<Long> sorted = cluster.runArrivals((int) (600 * perSync), interval).stream()
                .sorted()
                .toList();

        assertThat(sorted.get(sorted.size() / 2) / (double) SYNC_NANOS).isLessThan(1.65);
        assertThat(sorted.get(sorted.size() * 99 / 100) / (double) SYNC_NANOS).isLessThan(2.2);
    }
}
