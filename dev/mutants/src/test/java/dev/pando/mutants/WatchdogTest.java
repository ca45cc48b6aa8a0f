package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Each call of {@code isHung} is one sample of a worker: the size of its output, its CPU seconds (null if unavailable),
 * and the wall-clock seconds. The CPU timeout is 30 s, so the wall-clock timeout is 300 s.
 */
final class WatchdogTest {
    private final Watchdog watchdog = new Watchdog(Duration.ofSeconds(30));

    private boolean isHung(long outputBytes, @Nullable Integer usedSeconds, long nowSeconds) {
        Duration used = usedSeconds == null ? null : Duration.ofSeconds(usedSeconds);
        return watchdog.isHung(outputBytes, used, TimeUnit.SECONDS.toNanos(nowSeconds));
    }

    @Test
    void workerWithoutOutputIsHungAfterTheCpuTimeout() {
        assertThat(isHung(1, 5, 0)).isFalse();
        assertThat(isHung(1, 35, 30)).isFalse();
        assertThat(isHung(1, 36, 31)).isTrue();
    }

    @Test
    void outputResetsTheTimeout() {
        assertThat(isHung(1, 5, 0)).isFalse();
        assertThat(isHung(2, 36, 31)).isFalse();
        assertThat(isHung(2, 66, 61)).isFalse();
        assertThat(isHung(2, 67, 62)).isTrue();
    }

    /** The worker may be waiting for a CPU on a busy host. */
    @Test
    void idleWorkerIsHungOnlyAfterTheWallClockTimeout() {
        assertThat(isHung(1, 5, 0)).isFalse();
        assertThat(isHung(1, 6, 300)).isFalse();
        assertThat(isHung(1, 6, 301)).isTrue(); // it may also be blocked permanently
    }

    @Test
    void cpuTimeCountsFromItsFirstAvailableSample() {
        assertThat(isHung(1, null, 0)).isFalse();
        assertThat(isHung(1, null, 100)).isFalse();
        assertThat(isHung(1, 90, 101)).isFalse();
        assertThat(isHung(1, null, 102)).isFalse();
        assertThat(isHung(1, 121, 133)).isTrue();
    }
}
