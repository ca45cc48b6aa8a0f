package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.cli.output.Json;
import dev.pando.micrometer.PandoMetrics;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the Grafana dashboards with scrapes of real servers. {@code dev/lint/dashboard} runs their queries. */
@Tag("real-clock")
@Tag("extended")
final class DashboardTest {
    private static final Path FOLDER = Path.of("..", "deploy", "grafana");
    private static final Pattern SELECTOR = Pattern.compile("\\b((?:pando|jvm|process|system)_\\w+)(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)=~?\"([^\"]*)\"");
    private static final Pattern GROUPING = Pattern.compile("by \\((\\w+)\\)");

    @Test
    void everyMetricAndLabelIsInAScrape(@TempDir Path folder) throws Exception {
        List<String> scrape = new ArrayList<>();
        try (MemberInProcess first = MemberInProcess.run("start", folder.resolve("1"), "--http", ":0");
                MemberInProcess second =
                        MemberInProcess.run("join", folder.resolve("2"), "--via", first.address(), "--http", ":0")) {
            scrape(first); // starts recording GC pauses
            collectGarbage();
            scrape.addAll(scrape(first));
            scrape.addAll(scrape(second));
        }

        scrape.addAll(scrapeOfAService());

        assertScraped("pando.json", scrape);
    }

    record Touch() implements Command<Void> {}

    record Look() implements Query<Boolean> {}

    /** The standalone server runs no service. */
    private static List<String> scrapeOfAService() {
        try (Member member = Service.named("service")
                .command("touch", Touch.class)
                .query("look", Look.class)
                .transactional(Tables.onHeap(Table.of("table", String.class, String.class)))
                .onVoidCommand(Touch.class, (tx, touch) -> {})
                .onQuery(Look.class, (tx, look) -> true)
                .register(Raft.options())
                .ephemeral()
                .start(":0")) {
            PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new PandoMetrics(member).bindTo(registry);
            return registry.scrape()
                    .lines()
                    .filter(line -> line.startsWith("pando_service_"))
                    .toList();
        }
    }

    @Test
    void everyMetricAndLabelForHostsIsInAScrape(@TempDir Path folder) throws Exception {
        List<String> scrape;
        try (MemberInProcess host = MemberInProcess.run("host", folder, "--http", ":0")) {
            scrape(host); // starts recording GC pauses
            collectGarbage();
            scrape = scrape(host);
        }

        assertScraped("pando-hosts.json", scrape);
    }

    private static void assertScraped(String file, List<String> scrape) throws Exception {
        JsonNode dashboard = Json.parse(Files.readString(FOLDER.resolve(file)));
        List<String> queries = new ArrayList<>(dashboard.findValuesAsText("expr"));
        queries.addAll(dashboard.findValuesAsText("definition"));
        assertThat(queries)
                .isNotEmpty()
                .allSatisfy(query -> assertThat(SELECTOR.matcher(query).results())
                        .isNotEmpty()
                        .allSatisfy(selector -> assertThat(
                                        scrape.stream().anyMatch(line -> selects(query, selector, line)))
                                .as("a sample for %s", selector.group())
                                .isTrue()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pando.json", "pando-hosts.json"})
    void everyPanelHasItsOwnIdAndUsesTheChosenDataSource(String file) throws Exception {
        JsonNode panels = Json.parse(Files.readString(FOLDER.resolve(file))).path("panels");

        assertThat(panels.findValuesAsText("id")).hasSize(panels.size()).doesNotHaveDuplicates();
        assertThat(panels)
                .filteredOn(panel -> panel.has("targets"))
                .extracting(panel -> panel.at("/datasource/uid").asText())
                .containsOnly("${datasource}");
    }

    /** Returns whether a sample has the selector's name and labels, and the labels that the query groups by. */
    private static boolean selects(String query, MatchResult selector, String sample) {
        String matchers = selector.group(2) == null ? "" : selector.group(2);
        return sample.split("[{ ]", 2)[0].equals(selector.group(1))
                && MATCHER.matcher(matchers).results().allMatch(each -> hasLabel(sample, each.group(1), each.group(2)))
                && GROUPING.matcher(query).results().allMatch(each -> hasLabel(sample, each.group(1), "$any"));
    }

    private static boolean hasLabel(String sample, String name, String value) {
        return name.equals("instance")
                || name.equals("job") // added by Prometheus
                || sample.contains(name + "=\"" + (value.startsWith("$") ? "" : value + "\""));
    }

    /** Creates the GC metrics. Listeners are notified in order, so the members' listeners run before this one. */
    private static void collectGarbage() throws Exception {
        CountDownLatch notified = new CountDownLatch(1);
        NotificationListener listener = (notification, handback) -> {
            if (String.valueOf(notification.getUserData()).contains("System.gc()")) {
                notified.countDown();
            }
        };
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        collectors.forEach(each -> ((NotificationEmitter) each).addNotificationListener(listener, null, null));
        System.gc();
        notified.await();
        for (GarbageCollectorMXBean each : collectors) {
            ((NotificationEmitter) each).removeNotificationListener(listener);
        }
    }

    private static List<String> scrape(MemberInProcess member) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(member.http()).resolve("/metrics"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofLines())
                .body()
                .toList();
    }
}
