package dev.pando.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.output.Json;
import dev.pando.cli.support.Usage;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class IntervalTest {
    private static final String UP_TO_USAGE = "{\"seconds\":2.0,\"operations\":4,\"failed\":1,\"perSecond\":2.0,"
            + "\"p50Us\":3.0,\"p90Us\":3.0,\"p99Us\":3.0,\"p999Us\":3.0,\"maxUs\":3.0";

    private static Interval with(Usage usage) {
        Histogram latencyNs = new Histogram(3);
        latencyNs.recordValueWithCount(3_000, 4);
        return new Interval(2, 1, latencyNs, usage);
    }

    @Test
    void resourceUsageIsReportedPerOperation() {
        assertThat(Json.line(with(new Usage(50_000, 8_000, 1)).json()))
                .isEqualTo(
                        UP_TO_USAGE
                                + ",\"cpuUsPerOperation\":12.5,\"allocatedBytesPerOperation\":2000.0,\"syncsPerOperation\":0.25}");
    }

    @Test
    void unknownMetricsAreOmitted() {
        Usage known = new Usage(50_000, 8_000, 1);
        Usage partly = new Usage(Double.NaN, Double.NaN, 3);
        assertThat(Json.line(with(known.and(partly)).json())).isEqualTo(UP_TO_USAGE + ",\"syncsPerOperation\":1.0}");
    }

    @Test
    void textRoundsNumbersByMagnitude() {
        assertThat(DoubleStream.of(0, 0.0123, 12.34, 1234.5, Double.NaN).mapToObj(Interval::text))
                .containsExactly("0", "0.012", "12.3", "1,235", "-");
    }
}
