package dev.pando.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.pando.AccessStatus;
import dev.pando.Fleet;
import dev.pando.Fleet.HostState;
import dev.pando.Fleet.Operation;
import dev.pando.Host;
import dev.pando.HostStatus;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.Vitals;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("extended")
final class PandoHostMetricsTest {
    private final MockClock clock = new MockClock();
    private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);

    private Host host;

    @BeforeEach
    void startHost(@TempDir Path dir) {
        host = Raft.options().dataDir(dir).host("127.0.0.1:0", group -> Raft.options());
    }

    @AfterEach
    void closeHost() {
        host.close();
    }

    @Test
    void aNullArgumentFailsAtOnce() {
        assertThatNullPointerException()
                .isThrownBy(() -> new PandoHostMetrics(null))
                .withMessage("host");
        assertThatNullPointerException()
                .isThrownBy(() -> new PandoHostMetrics(host, null))
                .withMessage("more");
        assertThatNullPointerException()
                .isThrownBy(() -> new PandoHostMetrics(host).perGroup(null))
                .withMessage("groups");
        assertThatNullPointerException()
                .isThrownBy(() -> new PandoHostMetrics(host).bindTo(null))
                .withMessage("registry");
    }

    @Test
    void theMetersAreTheSameForAnyNumberOfGroupsAndLeaveWithTheHost() {
        new PandoHostMetrics(host, Tags.of("zone", "b")).bindTo(registry);
        List<Meter> ofEmptyHost = registry.getMeters();
        for (String group : List.of("a", "b", "c")) {
            host.start(group).log().append("payload".getBytes(UTF_8));
        }
        host.delete("c");
        awaitSubscribers();
        System.gc(); // the registry references the meters' state weakly

        assertThat(registry.getMeters())
                .containsExactlyInAnyOrderElementsOf(ofEmptyHost)
                .allMatch(meter -> meter.getId()
                        .getTags()
                        .containsAll(Tags.of("address", host.address(), "zone", "b").stream()
                                .toList()));
        assertThat(registry.get("pando.host.leaders").gauge().value()).isEqualTo(2);
        assertThat(registry.get("pando.host.appends").functionCounter().count()).isEqualTo(3);
        assertThat(registry.get("pando.host.commit.slowest").timeGauge().value())
                .isPositive();
        assertThat(registry.get("pando.host.sync.slowest").timeGauge().value()).isPositive();

        awaitRemoval(host::close, () -> registry.getMeters().isEmpty());
    }

    @Test
    void eachMeterShowsItsOwnValueAndAScrapeReadsTheHostOnce() {
        HostStatus status = new HostStatus(
                new HostStatus.Replicas(1, 2, 3, 4, 5),
                new HostStatus.Conditions(6, 7, 8, 9, 10, 11, 12, 13, 14, 99, 98),
                new HostStatus.Worst(15, 16, 17_000_000, 18_000_000),
                new HostStatus.Totals(19, 20, 21, 22, 23_000_000, 24, 25_000_000, 26, 27, 28, 29, 30, 31),
                new HostStatus.Storage(32, 33, true, 34, 35, 36),
                new Vitals.Network(37, 38, 39),
                List.of("b:1", "c:1"),
                new HostStatus.RecoveryState(true, 40, 41, 42, 43, 44, 45, 46, true),
                new AccessStatus(
                        AccessStatus.Mode.ENFORCE,
                        "00000000002f",
                        "A mistake.",
                        48,
                        "",
                        Optional.of(Instant.ofEpochSecond(49))));
        AtomicInteger reads = new AtomicInteger();
        Host fixed = answering(Host.class, host, "status", () -> {
            reads.incrementAndGet();
            return status;
        });
        new PandoHostMetrics(fixed).bindTo(registry);

        assertThat(values()).filteredOn(value -> !value.startsWith("fleet.")).containsExactlyInAnyOrder("""
                        replicas:starting=1 replicas:running=2 replicas:stopped=3 replicas:failed=4 replicas.limit=5
                        leaders=6 replicas.quiescent=7 replicas.leaderless=8 replicas.unavailable=9 replicas.unready=10
                        replicas.halted=11 replicas.diverged=12 leaders.degraded=13 leaders.without.spare=14
                        replicas.partly.compared=99 replicas.failing=98
                        worst.lag=15 worst.unapplied=16 commit.slowest=17 sync.slowest=18
                        appends=19 appended=20 written=21 commit=22,23 sync=24,25 elections=26 leader.changes=27
                        snapshots.taken=28 snapshots.received=29 scrubbed=30 repairs=31
                        recovery.conflict=1
                        fenced=1 replicas.fenced=40 replicas.pending=41 replicas.orphaned=42 trash.replicas=45 trash.size=46
                        access.policy=47 access.enforced=1 access.file.unusable=1 access.denials=48
                        access.certificate.expiry=49
                        log.size=32 snapshot.size=33 disk.stalled=1 journal.commits=34 journal.written=35
                        journal.checkpoints=36 connections=37 sent=38 received=39 peers=2 state.size=0 worst.quota.used=0
                        store.size=0 store.memtables=0 store.compaction.pending=0 store.stalled=0""".split(
                        "\\s", -1));
        assertThat(fleetValues()).contains("groups.lost=43", "groups.conflicting=44");
        assertThat(reads).hasValue(1);

        clock.addSeconds(1);
        assertThat(values()).isNotEmpty();
        assertThat(reads).hasValue(2);
    }

    @Test
    void fleetMetersAreZeroOnAStandaloneHostAndThenFollowItsFleet() {
        AtomicReference<Fleet> fleet = new AtomicReference<>();
        new PandoHostMetrics(answering(Host.class, host, "fleet", () -> Optional.ofNullable(fleet.get())))
                .bindTo(registry);
        assertThat(fleetValues()).isNotEmpty().allMatch(value -> value.endsWith("=0"));
        List<HostState> hosts = List.of(
                new HostState(host.address(), "", false, true, "ok"),
                new HostState("b:1", "", false, true, "unreachable"),
                new HostState("c:1", "", false, true, "full"),
                new HostState("d:1", "", true, false, "unreachable"),
                new HostState("e:1", "", false, false, "unknown"));
        List<Operation> operations = List.of(
                new Operation(6, "drain", "", Operation.State.FAILED, 100, 100, "no leader"),
                new Operation(7, "drain", "", Operation.State.FAILED, 100, 100, "no leader"),
                new Operation(8, "drain", "", Operation.State.RUNNING, 1, 20, ""),
                new Operation(9, "create", "", Operation.State.RUNNING, 3, 40, ""),
                new Operation(10, "create", "", Operation.State.CANCELLED, 100, 100, ""));

        fleet.set(new Fleet(Optional.empty(), Optional.of(host.address()), "", hosts, operations));
        assertThat(fleetValues()).containsExactlyInAnyOrder("""
                        controller=1 blocked=0 hosts=5 hosts.drained=1 hosts.impaired=2 voters=3 voters.unreachable=1
                        groups.lost=0 groups.conflicting=0
                        operations=2 steps.completed=4 steps.remaining=60 last.failed.operation=7""".split("\\s", -1));

        fleet.set(new Fleet(Optional.empty(), Optional.of("b:1"), "A host is not enrolled.", hosts, operations));
        assertThat(fleetValues()).contains("controller=0", "blocked=1");
    }

    private List<String> fleetValues() {
        return values().stream()
                .filter(value -> value.startsWith("fleet."))
                .map(value -> value.replace("fleet.", ""))
                .toList();
    }

    private List<String> values() {
        return registry.getMeters().stream().map(PandoHostMetricsTest::describe).toList();
    }

    private static String describe(Meter meter) {
        String state = meter.getId().getTag("state");
        return meter.getId().getName().replace("pando.host.", "")
                + (state == null ? "" : ":" + state)
                + StreamSupport.stream(meter.measure().spliterator(), false)
                        .map(Measurement::getValue)
                        .map(value -> String.valueOf(Math.round(value)))
                        .collect(Collectors.joining(",", "=", ""));
    }

    @Test
    void theMetersOfSelectedGroupsComeAndGoWithTheirReplicas() {
        host.start("orders-1");
        new PandoHostMetrics(host, Tags.of("zone", "b"))
                .perGroup(name -> name.startsWith("orders-"))
                .bindTo(registry);
        assertThat(groupsWithMeters()).containsExactly("orders-1");
        host.start("users");
        host.start("orders-2");
        awaitSubscribers();
        assertThat(groupsWithMeters()).containsExactly("orders-1", "orders-2");

        awaitRemoval(() -> host.delete("orders-1"), () -> groupsWithMeters().equals(List.of("orders-2")));
        host.member("orders-2").orElseThrow().close();
        Member resumed = host.resume("orders-2");
        resumed.log().append("payload".getBytes(UTF_8));
        awaitSubscribers();

        assertThat(registry.get("pando.appends")
                        .tags("group", "orders-2", "zone", "b")
                        .functionCounter()
                        .count())
                .isEqualTo(1);
        awaitRemoval(host::close, () -> registry.getMeters().isEmpty());
    }

    @Test
    void aLateRemovalSparesTheMetersOfTheResumedMember() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Member first = host.start("g");
        Member late = answering(Member.class, first, "closed", () -> ended);
        first.close();
        Member resumed = host.resume("g");
        Host stale = answering(Host.class, host, "member", () -> Optional.of(late));

        new PandoHostMetrics(stale).perGroup(name -> true).bindTo(registry);
        awaitSubscribers();
        ended.complete(null);
        resumed.log().append("payload".getBytes(UTF_8));

        assertThat(registry.get("pando.appends").functionCounter().count()).isEqualTo(1);
    }

    /** Returns a view of an object in which one method has another result. */
    private static <T> T answering(Class<T> type, T real, String name, Supplier<Object> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        method.getName().equals(name) ? result.get() : method.invoke(real, arguments)));
    }

    private List<String> groupsWithMeters() {
        return registry.getMeters().stream()
                .map(meter -> meter.getId().getTag("group"))
                .filter(Objects::nonNull)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns when the earlier subscribers have received all members. The host must have one. */
    private void awaitSubscribers() {
        CompletableFuture<Void> called = new CompletableFuture<>();
        Member.Subscription latest = host.onMember(member -> called.complete(null));
        called.join();
        latest.close();
    }

    private void awaitRemoval(Runnable cause, BooleanSupplier isDone) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        registry.config().onMeterRemoved(meter -> {
            if (isDone.getAsBoolean()) {
                done.complete(null);
            }
        });
        cause.run();
        done.join();
    }

    @Test
    void everyHostMetricOfTheAlertRulesIsScraped() throws IOException {
        PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new PandoHostMetrics(host).bindTo(prometheus);
        String scrape = prometheus.scrape();
        String rules = Files.readString(Path.of("..", "deploy", "prometheus", "alerts.yaml"));

        assertThat(Pattern.compile("pando_host_\\w+").matcher(rules).results().map(MatchResult::group))
                .isNotEmpty()
                .allSatisfy(metric -> assertThat(scrape).contains("\n" + metric + "{address=\"" + host.address()));
    }

    @Test
    void thePageForOperatorsHasExactlyTheseMeters() throws IOException {
        new PandoHostMetrics(host).bindTo(registry);

        assertThat(Files.readAllLines(Path.of("..", "docs", "reference", "metrics.md")))
                .filteredOn(line -> line.startsWith("- `pando.host."))
                .containsExactlyInAnyOrderElementsOf(registry.getMeters().stream()
                        .map(meter -> row(meter.getId()))
                        .distinct()
                        .toList());
    }

    private static String row(Meter.Id meter) {
        String type = meter.getType().name().toLowerCase(Locale.ROOT);
        String marks = Stream.of(type, meter.getBaseUnit())
                .filter(mark -> mark != null && !mark.equals("gauge"))
                .collect(Collectors.joining(", ", " (", ")"));
        return "- `%s`%s: %s".formatted(meter.getName(), marks.replace(" ()", ""), meter.getDescription());
    }
}
