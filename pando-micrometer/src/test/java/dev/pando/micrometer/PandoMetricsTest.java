package dev.pando.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.pando.Member;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.jdbc.PandoDataSource;
import dev.pando.jdbc.PandoDriver;
import dev.pando.testsupport.RealClock;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
final class PandoMetricsTest {
    @TempDir
    Path dir;

    private Member seed() {
        return Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("seed"))
                .start(":0");
    }

    @Test
    void aNullArgumentFailsAtOnce() {
        try (Member member = seed()) {
            assertThatNullPointerException()
                    .isThrownBy(() -> new PandoMetrics(null))
                    .withMessage("member");
            assertThatNullPointerException()
                    .isThrownBy(() -> new PandoMetrics(member, null))
                    .withMessage("more");
            assertThatNullPointerException()
                    .isThrownBy(() -> new PandoMetrics(member).bindTo(null))
                    .withMessage("registry");
        }
    }

    /** Returns once all earlier subscribers have received a roster with this many voters. */
    private static void awaitVoters(Member member, int count) throws Exception {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        Member.Subscription watching = member.onRoster(roster -> {
            if (roster.voters().size() == count) {
                seen.complete(null);
            }
        });
        seen.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        watching.close();
    }

    private static void append(Member member, int times) {
        for (int i = 0; i < times; i++) {
            member.log().append("payload".getBytes(UTF_8));
        }
    }

    @Test
    void stoppedProjectionSetsOnlyItsOwnKindOfFailure() {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (Member member = seed()) {
            new PandoMetrics(member).bindTo(registry);

            assertThat(member.log().project(() -> null).closed()).failsWithin(RealClock.TIMEOUT);

            assertThat(registry.get("pando.failing").gauges())
                    .map(gauge -> gauge.getId().getTag("kind") + "=" + gauge.value())
                    .containsExactlyInAnyOrder(
                            "snapshot=0.0",
                            "projection=1.0",
                            "migration=0.0",
                            "deadline=0.0",
                            "handler=0.0",
                            "mismatch=0.0",
                            "outbox=0.0",
                            "archive=0.0");
        }
    }

    @Test
    @Tag("extended")
    void archiveThatCannotBeWrittenShowsAsLag(@TempDir Path dir) throws IOException {
        MeterRegistry registry = new SimpleMeterRegistry();
        RaftOptions options =
                Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).dataDir(dir.resolve("data"));
        options.start(":0").close();
        Path notADirectory = Files.createFile(dir.resolve("archive"));

        try (Member member = options.archive(notADirectory.toString()).start(":0")) {
            new PandoMetrics(member).bindTo(registry);
            long startNanos = System.nanoTime();
            while (member.status().vitals().archive().lagMs() < 600
                    && System.nanoTime() - startNanos < RealClock.TIMEOUT.toNanos()) {
                member.log().append(new byte[1]);
            }

            assertThat(registry.get("pando.archive.lag").timeGauge().value(TimeUnit.MILLISECONDS))
                    .isGreaterThanOrEqualTo(600);
        }
    }

    @Test
    void metersFollowTheMemberAndLeaveWithIt() throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        CompletableFuture<Void> empty = new CompletableFuture<>();
        registry.config().onMeterRemoved(meter -> {
            if (registry.getMeters().isEmpty()) {
                empty.complete(null);
            }
        });
        try (Member member = seed()) {
            new PandoMetrics(member, Tags.of("zone", "b")).bindTo(registry);
            append(member, 20);
            Tags tags = Tags.of("member", member.self().id().brief(), "group", "0", "zone", "b");
            assertThat(registry.get("pando.appends")
                            .tags(tags)
                            .functionCounter()
                            .count())
                    .isEqualTo(20);
            assertThat(registry.get("pando.leading").tags(tags).gauge().value()).isEqualTo(1);
            assertThat(registry.get("pando.log.committed").gauge().value())
                    .isEqualTo((double) member.status().commitIndex());
            assertThat(registry.get("pando.commit").functionTimer().count()).isGreaterThanOrEqualTo(20);
            assertThat(registry.get("pando.sync").functionTimer().totalTime(TimeUnit.MICROSECONDS))
                    .isPositive();
            assertThat(registry.get("pando.sync.recent")
                            .tag("phi", "0.99")
                            .timeGauge()
                            .value(TimeUnit.MICROSECONDS))
                    .isPositive();
        }
        empty.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Test
    void peerMetersExistWhenBindingReturns() throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        CompletableFuture<Void> checked = new CompletableFuture<>();
        RaftOptions options = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("other"));
        try (Member member = seed();
                Member other = options.join(":0", member.self().address())) {
            awaitVoters(member, 2);
            member.onRoster(roster -> checked.join()); // delays later subscribers
            new PandoMetrics(member).bindTo(registry);
            Meter lag = registry.find("pando.peer.lag")
                    .tag("peer", other.self().id().brief())
                    .meter();
            checked.complete(null);

            assertThat(lag).isNotNull();
        }
    }

    @Test
    void peerMetersAppearOnJoinAndDisappearOnLeave() throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (Member member = seed()) {
            new PandoMetrics(member).bindTo(registry);
            try (Member second = Raft.options()
                    .electionTimeout(RealClock.ELECTION_TIMEOUT)
                    .segmentBytes(256 << 10)
                    .dataDir(dir.resolve("second"))
                    .join(":0", List.of(member.self().address()))) {
                String peer = second.self().id().brief();
                awaitVoters(member, 2);
                assertThat(registry.get("pando.peer.lag")
                                .tag("peer", peer)
                                .gauge()
                                .value())
                        .isNotNegative();
                second.leave();
            }
            awaitVoters(member, 1);
            assertThat(registry.find("pando.peer.lag").gauges()).isEmpty();
        }
    }

    @Test
    void prometheusScrapeHasTheMetersWithTheirTags() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Member member = seed()) {
            new PandoMetrics(member).bindTo(registry);
            append(member, 3);
            String tags = "{cluster=\"" + member.status().cluster() + "\",group=\"0\",member=\""
                    + member.self().id().brief() + "\"}";
            assertThat(registry.scrape().lines())
                    .contains(
                            "pando_appends_total" + tags + " 3.0",
                            "pando_leading" + tags + " 1.0",
                            "pando_ready" + tags + " 1.0",
                            "pando_witness" + tags + " 0.0",
                            "pando_voters" + tags + " 1.0")
                    .anyMatch(line -> line.startsWith("pando_commit_seconds_sum" + tags))
                    .anyMatch(line -> line.startsWith("pando_log_size_bytes" + tags));
        }
    }

    @Test
    void everyMetricAndLabelOfTheAlertRulesIsScraped() throws Exception {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        List<String> samples;
        try (Member member = UsageMetersTest.OPTIONS
                        .segmentBytes(256 << 10)
                        .dataDir(dir.resolve("first"))
                        .start(":0");
                Member second = UsageMetersTest.OPTIONS
                        .segmentBytes(256 << 10)
                        .dataDir(dir.resolve("second"))
                        .join(":0", List.of(member.self().address()))) {
            new PandoMetrics(member).bindTo(registry);
            awaitVoters(member, 2);
            new PandoMetrics(second).bindTo(registry);
            samples = registry.scrape()
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
        String file = Files.readString(Path.of("..", "deploy", "prometheus", "alerts.yaml"));
        List<String> rules = Stream.of(file.split("- alert: ", -1))
                .skip(1)
                .filter(rule -> !rule.contains("pando_host_"))
                .toList();

        assertThat(samples).allMatch(sample -> sample.contains("{cluster=\""));
        assertThat(rules).isNotEmpty();
        for (String rule : rules) {
            List<String> metrics = matches("\\b(pando_\\w+)", rule);
            List<String> labels =
                    matches("(?:(?:by|on) \\(|\\$labels\\.|\\w\\{)([\\w, ]*\\w(?:=\"[^\"]*\")?)", rule).stream()
                            .flatMap(list -> Stream.of(list.split(", ", -1)))
                            .map(label -> label.contains("=") ? label : label + "=")
                            .toList();
            assertThat(metrics).as(rule).isNotEmpty();
            for (String metric : metrics) {
                assertThat(samples)
                        .as("%s with the labels %s", metric, labels)
                        .anyMatch(sample -> sample.startsWith(metric + "{")
                                && labels.stream().allMatch(sample::contains));
            }
        }
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void aPeerThatNeverRespondedToThisLeaderIsReportedAsNotResponding() throws Exception {
        RaftOptions options = Raft.options().electionTimeout(Duration.ofMillis(200));
        try (Member member =
                options.segmentBytes(256 << 10).dataDir(dir.resolve("seed")).start(":0")) {
            String address = member.self().address();
            options.segmentBytes(256 << 10)
                    .dataDir(dir.resolve("replica"))
                    .readReplica()
                    .join(":0", List.of(address))
                    .close();
        }
        MeterRegistry registry = new SimpleMeterRegistry();
        try (Member member =
                options.segmentBytes(256 << 10).dataDir(dir.resolve("seed")).resume(":0")) {
            new PandoMetrics(member).bindTo(registry);
            awaitVoters(member, 1);
            CompletableFuture<Void> unresponsive = new CompletableFuture<>();
            member.onEvent(event -> {
                if (event.kind() == MemberEvent.Kind.SILENT) {
                    unresponsive.complete(null);
                }
            });
            unresponsive.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);

            assertThat(registry.get("pando.peer.responding").gauge().value()).isZero();
            assertThat(registry.get("pando.peer.silence").timeGauge().value()).isNaN();
        }
    }

    /** The page's table must match each meter's name, type, unit and description. */
    @Test
    void thePageForOperatorsHasExactlyTheseMeters() throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        TreeSet<String> rows = new TreeSet<>();
        try (Member member = seed();
                Member second = Raft.options()
                        .electionTimeout(RealClock.ELECTION_TIMEOUT)
                        .segmentBytes(256 << 10)
                        .dataDir(dir.resolve("second"))
                        .join(":0", List.of(member.self().address()))) {
            new PandoMetrics(member).bindTo(registry);
            assertThat(second.roster().voters()).hasSize(2);
            awaitVoters(member, 2);
            registry.getMeters().forEach(meter -> rows.add(row(meter.getId())));
        }
        for (RaftOptions options : List.of(StoreMetersTest.OPTIONS, ServiceMetersTest.OPTIONS)) {
            try (Member member = options.ephemeral().start(":0")) {
                new PandoMetrics(member).bindTo(registry);
                registry.getMeters().forEach(meter -> rows.add(row(meter.getId())));
            }
        }
        try (PandoDataSource source = new PandoDataSource("jdbc:pando:" + dir.resolve("jdbc"))) {
            new PandoMetrics(PandoDriver.start(source.getUrl(), Raft.options())).bindTo(registry);
            registry.getMeters().forEach(meter -> rows.add(row(meter.getId())));
        }
        List<String> documented = Files.readString(Path.of("..", "docs", "reference", "metrics.md"))
                .lines()
                .filter(line -> line.startsWith("- `pando.") && !line.startsWith("- `pando.host."))
                .toList();
        assertThat(documented).containsExactlyInAnyOrderElementsOf(rows);
    }

    private static String row(Meter.Id meter) {
        String type = meter.getType().name().toLowerCase(Locale.ROOT);
        String marks = Stream.of(type, meter.getBaseUnit())
                .filter(mark -> mark != null && !mark.equals("gauge"))
                .collect(Collectors.joining(", ", " (", ")"));
        return "- `%s`%s: %s".formatted(meter.getName(), marks.replace(" ()", ""), meter.getDescription());
    }
}
