package dev.pando.client.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupExistsException;
import dev.pando.NoLeaderException;
import dev.pando.UnknownGroupException;
import dev.pando.client.VirtualLoop;
import dev.pando.client.connection.GroupLocator.Placement;
import dev.pando.client.connection.GroupLocator.Request;
import dev.pando.client.hosts.HostRequests.Located;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.protocol.Ownership;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.testing.ManualScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a client finds a group, among scripted hosts on virtual time. A host without a script times out after 5 s. */
final class HostsLocatorTest {
    private static final ClusterId ONE = new ClusterId(1, 1);
    private static final ClusterId TWO = new ClusterId(2, 2);
    private static final Located NO_REPLICA = new Located(null, false, List.of());

    private final ManualScheduler scheduler = new ManualScheduler();
    private final EventLoop loop = new VirtualLoop(scheduler);
    private final KnownHosts hosts = new KnownHosts(List.of("a:1", "b:1"));
    private final Map<String, Supplier<Located>> scripts = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private long tookMs;

    private static Located running(ClusterId cluster, String... otherHosts) {
        return new Located(cluster, true, List.of(otherHosts));
    }

    private static Placement found(String... addresses) {
        return new Placement(ONE, List.of(addresses), "", null);
    }

    private void host(String address, Located response) {
        scripts.put(address, () -> response);
    }

    private CompletableFuture<Located> ask(String address) {
        asked.add(address);
        CompletableFuture<Located> result = new CompletableFuture<>();
        Supplier<Located> script = scripts.get(address);
        if (script == null) {
            loop.schedule(
                    TimeUnit.SECONDS.toNanos(5),
                    () -> result.completeExceptionally(new NoLeaderException(address + " is down.")));
        } else {
            loop.execute(() -> result.complete(script.get()));
        }
        return result;
    }

    private Placement locate(ClusterId cluster, String... tried) {
        List<Placement> results = new ArrayList<>();
        long startNanos = scheduler.nowNanos();
        new HostsLocator("g", hosts, loop, this::ask, () -> {}, () -> {})
                .locate(new Request(cluster, List.of(tried), List.of(tried)), placement -> {
                    tookMs = TimeUnit.NANOSECONDS.toMillis(scheduler.nowNanos() - startNanos);
                    results.add(placement);
                });
        scheduler.runFor(TimeUnit.MINUTES.toNanos(1));
        assertThat(results).hasSize(1);
        return results.get(0);
    }

    @Test
    void onlyTheGivenHostsAreAskedIfOneHasTheGroup() {
        host("a:1", running(ONE, "c:1"));
        host("b:1", running(ONE, "c:1"));

        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("a:1", "b:1"));
        assertThat(asked).containsExactly("a:1", "b:1");
        assertThat(hosts.all()).containsExactly("a:1", "b:1", "c:1");
    }

    @Test
    void hostsWithoutTheGroupLeadToOneThatHasIt() {
        host("a:1", NO_REPLICA);
        host("b:1", new Located(null, false, List.of("a:1", "c:1")));
        host("c:1", new Located(null, false, List.of("d:1")));
        host("d:1", running(ONE));

        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("d:1"));
        assertThat(tookMs).isZero();
    }

    @Test
    void anUnresponsiveHostDelaysOnlyTheFirstLookup() {
        host("b:1", running(ONE));

        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("b:1"));
        assertThat(tookMs).isEqualTo(1_000);
        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("b:1"));
        assertThat(tookMs).isZero();
    }

    @Test
    void aGroupIsUnknownOnlyIfEveryHostHasRespondedWithoutAReplica() {
        host("a:1", new Located(null, false, List.of("c:1")));
        host("b:1", NO_REPLICA);
        assertThat(locate(ClusterId.UNKNOWN))
                .isEqualTo(new Placement(
                        ClusterId.UNKNOWN, List.of(), " No host that responded has group 'g'. c:1 is down.", null));

        host("c:1", new Located(null, true, List.of()));
        assertThat(locate(ClusterId.UNKNOWN))
                .isEqualTo(new Placement(
                        ClusterId.UNKNOWN, List.of(), " The replica of group 'g' on c:1 is not running.", null));

        host("c:1", NO_REPLICA);
        assertThat(locate(ClusterId.UNKNOWN).failure())
                .isInstanceOf(UnknownGroupException.class)
                .hasMessageStartingWith("Group 'g' is on none of the hosts a:1, b:1, c:1.");
        assertThat(tookMs).isZero();
    }

    /** Retries as a client with a pending call does. Returns after how many seconds it fails; -1 if not in 10 min. */
    private long secondsUntilUnknown(ClusterId cluster, String... members) {
        HostsLocator locator = new HostsLocator("g", hosts, loop, this::ask, () -> {}, () -> {});
        Request request = new Request(cluster, List.of(members), List.of(members));
        List<Placement> results = new ArrayList<>();
        int started = 0;
        for (int seconds = 0; seconds < 600; seconds++) {
            if (results.stream().anyMatch(result -> result.failure() instanceof UnknownGroupException)) {
                return seconds;
            }
            if (results.size() == started) {
                started++;
                locator.locate(request, results::add);
            }
            scheduler.runFor(TimeUnit.SECONDS.toNanos(1));
        }
        return -1;
    }

    @Test
    void aRetiredHostIsForgottenAndThenDelaysNothing() {
        hosts.learn(List.of("retired:1"));
        host("a:1", NO_REPLICA);
        host("b:1", NO_REPLICA);

        assertThat(secondsUntilUnknown(ClusterId.UNKNOWN)).isEqualTo(20);
        assertThat(hosts.all()).containsExactly("a:1", "b:1");
        assertThat(locate(ONE, "a:1").failure()).hasMessageContaining("a:1, b:1. It was deleted");
        assertThat(tookMs).isZero();
    }

    @Test
    void aRetiredHostThatWasGivenHidesNoDeletionButMayHaveAnUnknownName() {
        host("a:1", NO_REPLICA);

        assertThat(secondsUntilUnknown(ONE, "a:1")).isEqualTo(25);
        assertThat(secondsUntilUnknown(ClusterId.UNKNOWN)).isEqualTo(-1);
    }

    @Test
    void aSuccessorShowsTheDeletionAtOnceIfMostMembersHostsRespond() {
        host("a:1", running(TWO));
        host("b:1", NO_REPLICA);

        hosts.learn(List.of("c:1"));
        assertThat(locate(ONE, "b:1", "c:1")).extracting(Placement::failure).isNull();
        assertThat(locate(ONE, "a:1", "b:1", "c:1").failure())
                .hasMessageContaining("It was deleted")
                .hasMessageContaining("now belongs to cluster " + TWO);
        assertThat(secondsUntilUnknown(ONE, "c:1")).isPositive();
    }

    @Test
    void aGroupWhoseOwnHostsAreDownIsNeverUnknownAndIsFoundAgain() {
        hosts.learn(List.of("c:1"));
        host("a:1", NO_REPLICA);
        host("b:1", NO_REPLICA);

        assertThat(secondsUntilUnknown(ONE, "c:1")).isEqualTo(-1);
        assertThat(secondsUntilUnknown(ONE, "b:1", "c:1")).isEqualTo(-1);

        host("c:1", running(ONE));
        assertThat(locate(ONE, "c:1")).isEqualTo(found("c:1"));
        assertThat(hosts.all()).contains("c:1");
    }

    @Test
    void successorIsReportedBesideARunningOrStoppedOldReplica() {
        for (Located remaining : List.of(running(ONE), new Located(null, true, List.of()))) {
            host("a:1", remaining);
            host("b:1", NO_REPLICA);
            assertThat(locate(ONE, "a:1", "b:1"))
                    .extracting(Placement::replaced)
                    .isNull();

            host("b:1", running(TWO));
            Placement placement = locate(ONE, "a:1", "b:1");

            assertThat(placement).extracting(Placement::failure).isNull();
            assertThat(placement.replaced())
                    .isInstanceOf(UnknownGroupException.class)
                    .hasMessageContaining("now belongs to cluster " + TWO + " on b:1");
        }
    }

    @Test
    void briefOutagesDoNotRetireAHost() {
        hosts.learn(List.of("c:1"));
        host("a:1", NO_REPLICA);
        host("b:1", NO_REPLICA);

        for (int outage = 0; outage < 5; outage++) {
            scripts.remove("c:1");
            assertThat(locate(ONE, "a:1")).extracting(Placement::failure).isNull();
            assertThat(locate(ONE, "a:1")).extracting(Placement::failure).isNull(); // a minute later
            host("c:1", running(ONE));
            assertThat(locate(ONE, "a:1")).isEqualTo(found("c:1"));
        }
    }

    @Test
    void hostsThatOnlyTheClientCannotReachAreNotRetired() {
        hosts.learn(List.of("c:1"));
        assertThat(secondsUntilUnknown(ONE, "a:1")).isEqualTo(-1);
        assertThat(hosts.all()).contains("c:1");

        host("a:1", new Located(null, false, List.of("c:1")));
        host("b:1", NO_REPLICA);
        assertThat(secondsUntilUnknown(ONE, "a:1")).isEqualTo(-1);
    }

    @Test
    void aGroupThatMovesBetweenTwoResponsesIsNotUnknown() {
        host("a:1", NO_REPLICA);
        scripts.put("b:1", () -> {
            host("a:1", running(ONE));
            return NO_REPLICA;
        });

        assertThat(locate(ONE, "b:1")).isEqualTo(found("a:1"));
    }

    @Test
    void nameBootstrappedTwiceIsReportedAndNotMixed() {
        host("a:1", running(TWO));
        host("b:1", running(ONE));

        assertThat(locate(ClusterId.UNKNOWN).failure())
                .isInstanceOf(GroupExistsException.class)
                .hasMessageContaining("cluster " + TWO + " on a:1 and cluster " + ONE + " on b:1");
        assertThat(locate(ONE)).isEqualTo(found("b:1"));
    }

    @Test
    void aReplicaThatTheClientHasTriedDoesNotHideTheOthers() {
        host("a:1", running(ONE));
        host("b:1", new Located(null, false, List.of("c:1", "down:1")));
        host("c:1", running(ONE));

        assertThat(locate(ONE, "a:1")).isEqualTo(found("a:1", "c:1"));
        assertThat(tookMs).isZero();
    }

    @Test
    void hostsThatKeepNamingNewAddressesCannotExhaustTheClient() {
        List<String> many =
                IntStream.range(0, 3_000).mapToObj(i -> "h" + i + ":1").toList();
        host("a:1", new Located(null, false, many));
        host("b:1", NO_REPLICA);

        assertThat(locate(ClusterId.UNKNOWN).hosts()).isEmpty();
        assertThat(asked).hasSize(2 + KnownHosts.MAX_LEARNED);
        assertThat(hosts.all()).hasSize(2 + KnownHosts.MAX_LEARNED);
    }

    @Test
    void inAFleetOnlyAConfirmedAbsenceMakesAGroupUnknown() {
        host("a:1", new Located(null, false, List.of("b:1"), true, List.of()));
        assertThat(locate(ClusterId.UNKNOWN).failure()).isInstanceOf(UnknownGroupException.class);
        assertThat(tookMs).as("the wait for the host that is down").isLessThanOrEqualTo(2_000);

        host("b:1", new Located(null, false, List.of(), true, null));
        host("a:1", new Located(null, false, List.of(), true, null));
        assertThat(locate(ClusterId.UNKNOWN).failure()).isNull();
        host("a:1", new Located(null, false, List.of(), true, List.of(ONE)));
        assertThat(locate(ClusterId.UNKNOWN).failure()).isNull();
    }

    @Test
    void deletedClusterOnAHostThatIsCutOffFromItsFleetIsIgnored() {
        host("a:1", new Located(TWO, true, List.of("b:1"), true, null));
        host("b:1", new Located(ONE, true, List.of("a:1"), true, List.of(ONE)));

        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("b:1"));
    }

    private static Located runningAt(long index, ClusterId cluster, ClusterId... superseded) {
        Lineage fleet = Lineage.of(new ClusterId(9, 9), false, List.of());
        return new Located(
                cluster,
                true,
                List.of(),
                true,
                null,
                new Ownership(fleet, index, List.of(superseded), ""),
                Optional.empty());
    }

    @Test
    void recordedSuccessorIsPreferredToItsPredecessor() {
        host("a:1", runningAt(5, TWO));
        host("b:1", runningAt(8, ONE, TWO));

        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("b:1"));
    }

    @Test
    void clientThatHasUsedASuccessorRejectsThePredecessorUntilThatIsAdopted() {
        host("a:1", runningAt(8, TWO, ONE));
        assertThat(locate(ClusterId.UNKNOWN).cluster()).isEqualTo(TWO);

        host("a:1", runningAt(20, ONE)); // metadata that went back in time, and has grown since
        assertThat(locate(ClusterId.UNKNOWN).problem()).contains("which another cluster has replaced");

        host("a:1", runningAt(20, ONE, TWO));
        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("a:1"));
    }

    @Test
    void openClientOfAPredecessorIsDisconnectedWhenItsSuccessorIsOpened() {
        List<String> events = new ArrayList<>();
        HostsLocator first = new HostsLocator("g", hosts, loop, this::ask, () -> {}, () -> events.add("disconnected"));
        host("a:1", runningAt(5, TWO));
        first.locate(new Request(ClusterId.UNKNOWN, List.of(), List.of()), placement -> {});
        scheduler.runFor(TimeUnit.MINUTES.toNanos(1));

        host("a:1", runningAt(8, ONE, TWO));
        assertThat(locate(ClusterId.UNKNOWN)).isEqualTo(found("a:1"));
        first.locate(
                new Request(TWO, List.of(), List.of()),
                placement -> events.add(placement.failure().getClass().getSimpleName()));
        scheduler.runFor(1);

        assertThat(events).containsExactly("disconnected", "UnknownGroupException");
    }

    @Test
    void lookupFailsAndNamesBothClustersOfAConflictAlthoughOnlyOneRuns() {
        host("a:1", new Located(ONE, true, List.of(), true, List.of(ONE, TWO)));

        assertThat(locate(ClusterId.UNKNOWN).failure())
                .isInstanceOf(GroupExistsException.class)
                .hasMessageContainingAll(ONE.toString(), TWO.toString());
    }
}
