package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.output.Json;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReportTest {
    @Test
    void jsonHasExactlyTheseKeys() {
        assertThat(Json.line(report(Difference.NONE, true).json()))
                .isEqualTo("{\"entries\":100000,\"missing\":0,\"invented\":0,\"repeated\":0,\"outOfOrder\":0,"
                        + "\"logsIdentical\":true,\"failoverMs\":1234,\"joinMs\":800,\"leaveMs\":90,"
                        + "\"appendsPerSecond\":43210,\"seconds\":8.765,\"ok\":true}");
    }

    @Test
    void textOutputIsATable() {
        assertThat(report(Difference.NONE, true).text()).isEqualTo("""
                        entries         100,000
                        missing         0
                        invented        0
                        repeated        0
                        out of order    0
                        logs identical  yes
                        failover        1,234 ms
                        join            800 ms
                        leave           90 ms
                        appends         43,210 per second
                        took            8.8 s
                        result          ok
                        """);
    }

    @Test
    void jsonIncludesScenarioMetricsWithNullForUnmeasuredTimes() {
        assertThat(Json.line(scenarioReport().json()))
                .isEqualTo(
                        "{\"scenario\":\"one-two-one\",\"rounds\":50,\"seed\":7,\"kills\":2,\"closes\":1,\"joins\":1,"
                                + "\"leaves\":0,\"undone\":1,\"failoverMaxMs\":1700,\"joinMaxMs\":2500,\"leaveMaxMs\":null,"
                                + "\"longestGapMs\":1650,\"entries\":1234,\"missing\":0,\"invented\":0,\"repeated\":0,"
                                + "\"outOfOrder\":0,\"logsIdentical\":true,\"failoverMs\":300,\"joinMs\":2500,\"leaveMs\":null,"
                                + "\"appendsPerSecond\":500,\"seconds\":8.765,\"ok\":true}");
    }

    @Test
    void tableListsScenarioMetricsBeforeTheResult() {
        assertThat(scenarioReport().text()).isEqualTo("""
                        entries           1,234
                        missing           0
                        invented          0
                        repeated          0
                        out of order      0
                        logs identical    yes
                        failover          300 ms
                        join              2,500 ms
                        leave             -
                        appends           500 per second
                        scenario          one-two-one
                        rounds            50
                        seed              7
                        kills             2
                        closes            1
                        joins             1
                        leaves            0
                        undone            1
                        longest failover  1,700 ms
                        longest join      2,500 ms
                        longest leave     -
                        longest gap       1,650 ms
                        took              8.8 s
                        result            ok
                        """);
    }

    @Test
    void failureSummaryCountsEachKindOfDifference() {
        assertThat(report(new Difference(1, 2, 3, 4000), false).failureSummary())
                .isEqualTo("1 entries are missing, 4,000 out of order, 3 repeated, 2 were never sent; the members' logs"
                        + " differ from each other");
        assertThat(report(new Difference(1, 0, 0, 0), true).failureSummary())
                .endsWith("; the members' logs are identical");
    }

    @Test
    void anyDifferenceFailsTheReport() {
        assertThat(report(Difference.NONE, true).ok()).isTrue();
        assertThat(report(Difference.NONE, false).ok()).isFalse();
        assertThat(report(new Difference(1, 0, 0, 0), true).ok()).isFalse();
        assertThat(report(new Difference(0, 1, 0, 0), true).ok()).isFalse();
        assertThat(report(new Difference(0, 0, 1, 0), true).ok()).isFalse();
        assertThat(report(new Difference(0, 0, 0, 1), true).ok()).isFalse();
        assertThat(report(new Difference(0, 0, 0, 1), true).json().get("ok").asBoolean())
                .isFalse();
    }

    private static Report report(Difference difference, boolean identical) {
        return new Report(
                100_000,
                difference,
                identical,
                Duration.ofMillis(1234),
                Duration.ofMillis(800),
                Duration.ofMillis(90),
                43_210,
                Duration.ofMillis(8765),
                null);
    }

    private static Report scenarioReport() {
        ScenarioStats stats = new ScenarioStats();
        stats.killed();
        stats.killed();
        stats.closed();
        stats.failedOver(Duration.ofMillis(1700));
        stats.failedOver(Duration.ofMillis(300));
        stats.joined(Duration.ofMillis(2500));
        stats.undone();
        ScenarioMetrics metrics = stats.metrics("one-two-one", 50, 7, Duration.ofMillis(1650));
        return new Report(
                1_234,
                Difference.NONE,
                true,
                metrics.failovers().median(),
                metrics.joins().median(),
                metrics.leaves().median(),
                500,
                Duration.ofMillis(8765),
                metrics);
    }
}
