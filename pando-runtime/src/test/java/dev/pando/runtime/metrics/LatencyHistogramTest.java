package dev.pando.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Vitals;
import org.junit.jupiter.api.Test;

final class LatencyHistogramTest {
    private static final long MICRO = 1_000;
    private static final long SECOND = 1_000_000_000;

    private final LatencyHistogram latencies = new LatencyHistogram(0);

    @Test
    void percentilesOfShortLatenciesAreExact() {
        for (int micros = 1; micros <= 30; micros++) {
            latencies.record(micros * MICRO, 1, 0);
        }
        assertThat(latencies.read(0)).isEqualTo(new Vitals.Latency(30, 465, 15, 27, 30, 30, 30));
    }

    @Test
    void latenciesAreOverestimatedByAtMostSevenPercent() {
        for (long micros = 1; micros < 3_600_000_000L; micros += 1 + micros / 50) {
            LatencyHistogram one = new LatencyHistogram(0);
            one.record(micros * MICRO, 1, 0);
            assertThat(one.read(0).p50Micros()).isBetween(micros, micros * 107 / 100);
        }
    }

    @Test
    void latencyAboveTheRangeIsClampedToTheMaximum() {
        latencies.record(Long.MAX_VALUE / 2, 1, 0);
        assertThat(latencies.read(0).maxMicros()).isEqualTo((1L << 32) - 1);
    }

    @Test
    void sampleIsWeightedByItsCount() {
        latencies.record(10 * MICRO, 99, 0);
        latencies.record(20 * MICRO, 1, 0);
        assertThat(latencies.read(0)).isEqualTo(new Vitals.Latency(100, 1_010, 10, 10, 10, 20, 20));
    }

    @Test
    void oldSamplesCountOnlyInTheTotals() {
        latencies.record(10 * MICRO, 1, SECOND);
        latencies.record(20 * MICRO, 1, 31 * SECOND);
        assertThat(latencies.read(32 * SECOND)).isEqualTo(new Vitals.Latency(2, 30, 10, 20, 20, 20, 20));
        assertThat(latencies.read(62 * SECOND).p50Micros()).isEqualTo(20);
        assertThat(latencies.read(91 * SECOND)).isEqualTo(new Vitals.Latency(2, 30, 0, 0, 0, 0, 0));
        latencies.record(5 * MICRO, 1, 200 * SECOND);
        assertThat(latencies.read(200 * SECOND)).isEqualTo(new Vitals.Latency(3, 35, 5, 5, 5, 5, 5));
    }
}
