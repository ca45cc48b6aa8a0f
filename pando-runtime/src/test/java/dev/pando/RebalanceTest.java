package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.RebalanceReport.Action;
import dev.pando.RebalanceReport.Step;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.local.LocalMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves groups between real hosts. */
@Tag("real-clock")
@Tag("slow")
final class RebalanceTest {
    private static final List<String> NAMES = List.of("g0", "g1", "g2", "g3");

    private LoopbackHosts hosts;
    private final List<Host> all = new ArrayList<>();

    @BeforeEach
    void open(@TempDir Path folder) {
        hosts = new LoopbackHosts(folder);
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    /** Creates groups on three hosts, and adds an empty fourth. */
    private Groups growToFour(List<String> names) {
        return growToFour(names, group -> Raft.options());
    }

    private Groups growToFour(List<String> names, Function<String, RaftOptions> optionsOnFourth) {
        all.addAll(hosts.add(3));
        hosts.groups(all).create(names, 3);
        all.add(hosts.add("127.0.0.1:0", optionsOnFourth));
        return hosts.groups(all);
    }

    private static void assertHealthy(GroupListing listing, int voters) {
        assertThat(listing.groups()).isNotEmpty().allSatisfy(group -> {
            assertThat(group.trouble()).isEmpty();
            assertThat(group.replicas())
                    .hasSize(voters)
                    .allMatch(each -> each.role().matches("leader|voter"));
        });
    }

    private static void assertEven(GroupListing listing) {
        assertHealthy(listing, 3);
        assertThat(listing.hosts()).hasSize(4).allMatch(host -> host.replicas() == 3 && host.leaders() == 1);
    }

    private static List<Step> without(Action action, RebalanceReport report) {
        return report.steps().stream().filter(step -> step.action() != action).toList();
    }

    @Test
    void threeHostsGrowToFourAndShrinkAgainWithoutLosingAVoterOrAnEntry() {
        Groups groups = growToFour(NAMES);
        Set<Integer> voterCounts = ConcurrentHashMap.newKeySet();
        List<Long> indexes = new ArrayList<>();
        for (String name : NAMES) {
            indexes.add(all.get(0)
                    .member(name)
                    .orElseThrow()
                    .log()
                    .append(new byte[] {7})
                    .index());
            all.get(1)
                    .member(name)
                    .orElseThrow()
                    .onRoster(roster -> voterCounts.add(roster.voters().size()));
        }

        RebalanceReport planned = groups.rebalance(RebalanceOptions.defaults().dryRun());
        assertThat(all.get(3).groups()).isEmpty();
        List<Step> progress = new ArrayList<>();
        RebalanceReport done =
                groups.rebalance(RebalanceOptions.defaults().onProgress((step, left) -> progress.add(step)));

        assertThat(without(Action.TRANSFER, done))
                .hasSize(3)
                .containsExactlyInAnyOrderElementsOf(without(Action.TRANSFER, planned));
        assertThat(done).isEqualTo(new RebalanceReport(progress, List.of()));
        assertEven(groups.list());
        assertThat(groups.rebalance().steps()).isEmpty();

        assertThat(groups.drain(all.get(0).address()).steps()).hasSize(3);
        assertThat(all.get(0).groups()).isEmpty();
        assertHealthy(groups.list(), 3);
        assertThat(voterCounts).isNotEmpty().allMatch(count -> count >= 3);
        for (int i = 0; i < NAMES.size(); i++) {
            try (Listener entries =
                    all.get(3).member(NAMES.get(i)).orElseThrow().log().listen(indexes.get(i))) {
                assertThat(entries.next().payload()).containsExactly(7);
            }
        }
        assertThatThrownBy(() -> groups.rebalance(RebalanceOptions.defaults()
                        .drain(all.get(0).address())
                        .drain(all.get(1).address())))
                .isInstanceOf(NotDoneException.class)
                .hasMessageStartingWith("Too few hosts would remain");
    }

    @Test
    void idleGroupsStayIdleWhenListedAndCanBeMoved() {
        Groups groups = growToFour(NAMES);
        List<LocalMember> replicas = all.stream()
                .flatMap(host -> NAMES.stream().flatMap(name -> host.member(name).stream()))
                .map(LocalMember.class::cast)
                .toList();
        try (Listener silent = replicas.get(0).log().listen(1)) {
            while (!replicas.stream().allMatch(LocalMember::isQuiescent)) {
                silent.poll(Duration.ofMillis(20));
            }
        }

        assertHealthy(groups.list(), 3);
        assertThat(replicas).allMatch(LocalMember::isQuiescent);

        assertThat(groups.rebalance().warnings()).isEmpty();
        assertEven(groups.list());
    }

    @Test
    void aMoveThatIsInterruptedIsResumed() {
        CompletableFuture<String> firstMoved = new CompletableFuture<>();
        CompletableFuture<RaftOptions> afterTheInterrupt = new CompletableFuture<>();
        Groups groups = growToFour(NAMES, group -> {
            firstMoved.complete(group);
            return group.equals(firstMoved.join()) ? Raft.options() : afterTheInterrupt.join();
        });
        Thread caller = Thread.currentThread();

        assertThatThrownBy(() -> groups.rebalance(
                        RebalanceOptions.defaults().parallelism(1).onProgress((step, left) -> caller.interrupt())))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(Thread.interrupted()).isTrue();
        afterTheInterrupt.complete(Raft.options());

        assertThat(groups.rebalance().warnings()).isEmpty();
        assertEven(groups.list());
    }

    @Test
    void anUnfinishedMoveIsCompletedOrRemovedButAWantedReadReplicaStays() {
        Host first = hosts.add();
        Host second = hosts.add(
                "127.0.0.1:0", group -> group.equals("wanted") ? Raft.options().readReplica() : Raft.options());
        List<CompletableFuture<Void>> demotions = new ArrayList<>();
        for (String name : List.of("a", "b", "wanted")) {
            Member leader = first.start(name);
            Change demotion =
                    new Change.Demote(second.join(name, first.address()).self().id());
            demotions.add(leader.reconfigureAsync(Reconfiguration.of(demotion)));
        }
        demotions.forEach(CompletableFuture::join);
        Peer prepared = second.member("a").orElseThrow().self();

        assertThat(hosts.groups(List.of(first)).rebalance().steps())
                .containsExactlyInAnyOrder(
                        new Step(Action.MOVE, "a", first.address(), second.address()),
                        new Step(Action.REMOVE, "b", second.address(), ""));

        assertThat(second.member("a").orElseThrow().roster().voters()).containsExactly(prepared);
        assertThat(first.groups()).extracting(HostedGroup::name).containsExactly("b", "wanted");
        assertThat(second.groups()).extracting(HostedGroup::name).containsExactly("a", "wanted");
    }

    @Test
    void aDeadHostBlocksARebalanceUntilItIsDrained() {
        hosts.use(TestOptions.shortElections()); // a blocked rebalance fails after five election timeouts
        Groups groups = growToFour(List.of("g0", "g1"));
        String dead = all.get(0).address();
        all.get(0).close();

        assertThatThrownBy(groups::rebalance).isInstanceOf(NoLeaderException.class);
        String mistyped = dead.replace("127.0.0.1", "127.0.0.2");
        assertThat(groups.drain(mistyped).warnings())
                .first()
                .asString()
                .endsWith("check the address. These hosts have replicas and do not respond: " + dead + ".");
        assertThat(groups.drain(dead.replace("127.0.0.1", "localhost")).steps()).hasSize(2);

        assertThat(all.subList(1, 4))
                .allSatisfy(host ->
                        assertThat(host.groups()).extracting(HostedGroup::name).containsExactly("g0", "g1"));
        assertThat(groups.removeHost(dead)).isTrue();
        assertThat(groups.drain(dead).warnings()).singleElement().asString().contains("check the address");
    }

    @Test
    void aStoppedReplicaIsDeletedWhenItsHostIsDrainedAndOtherwisePinsItsGroup() {
        Groups groups = growToFour(List.of("g0", "g1"));
        Host host = all.get(0);
        List.of("g0", "g1").forEach(name -> host.member(name).orElseThrow().close());

        RebalanceReport report = groups.rebalance();
        assertThat(report.steps()).isEmpty();
        assertThat(report.warnings())
                .hasSize(2)
                .contains("Skipped group 'g0': The replica on " + host.address() + " is stopped.");

        assertThat(groups.drain(host.address()).steps()).hasSize(2);
        assertThat(host.groups()).isEmpty();
        assertHealthy(groups.list(), 3);
    }

    @Test
    void theReplicasOfAHostThatLostItsDiskAreReplacedThere() {
        all.addAll(hosts.add(3));
        Groups groups = hosts.groups(all);
        groups.create(List.of("g0", "g1"), 3);
        String address = all.get(0).address();
        all.get(0).close();
        hosts.add(address, group -> Raft.options());

        assertThat(without(Action.TRANSFER, groups.rebalance()))
                .containsExactlyInAnyOrder(
                        new Step(Action.REPLACE, "g0", address, address),
                        new Step(Action.REPLACE, "g1", address, address));
        assertHealthy(groups.list(), 3);
    }

    @Test
    void listenerThatThrowsFailsOnlyItsOwnCall() {
        Groups groups = growToFour(NAMES);
        RuntimeException mistake = new IllegalStateException("a bug in the listener");

        assertThatThrownBy(() -> groups.rebalance(RebalanceOptions.defaults().onProgress((step, left) -> {
                    throw mistake;
                })))
                .isSameAs(mistake);

        assertThat(groups.rebalance().warnings()).isEmpty();
        assertEven(groups.list());
    }
}
