package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.METADATA;
import static dev.pando.campaigns.hosts.FleetScenario.assertDone;
import static dev.pando.campaigns.hosts.FleetScenario.creation;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupListing;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.client.groups.FleetClient;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Progress;
import dev.pando.internal.loop.Async;
import dev.pando.transport.HostPacket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How simulated hosts form, merge and rebuild a fleet.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class FleetFormationTest {

    @Test
    void peersFormNoFleetUntilAllAreUpAndAJoinerGetsReplicas() {
        FleetScenario fleet = new FleetScenario(4, /* seed= */ 1);
        List<SimulatedHost> peers = fleet.hosts().subList(0, 3);
        peers.forEach(host -> host.setPeers(HostScenario.addresses(peers)));
        fleet.host(3).configure(options -> options.join(fleet.host(1).address()));
        fleet.othersThan(fleet.host(2)).forEach(fleet::restart);
        fleet.runFor(10_000);
        assertThat(fleet.group(METADATA)).isNull();

        fleet.restart(fleet.host(2));
        fleet.awaitEnrolled(fleet.hosts());
        assertDone(fleet.await(fleet.callerOf(List.of(fleet.host(3))).run(creation("a", "b", "c", "d"))));

        assertThat(fleet.hosts())
                .allSatisfy(host -> assertThat(host.runtime().groups()).hasSize(3));
    }

    /**
     * Two callers create the same group on hosts that have no fleet yet. Each caller knows three consecutive hosts. The
     * second caller's hosts begin at {@code offset}, so the callers share three, two or one.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void firstCallersWithACommonHostCreateOneCluster(int offset) {
        for (int seed = 0; seed < 8; seed++) {
            FleetScenario fleet = FleetScenario.standalone(3 + offset, seed);
            CompletableFuture<Progress> first = ensure(fleet, /* firstHost= */ 0, "a");
            long headStartMs = (seed % 3) * fleet.random().nextLong(40); // 0 for every third seed
            fleet.runFor(headStartMs);
            CompletableFuture<Progress> second = ensure(fleet, offset, "a");

            assertDone(fleet.await(first));
            assertDone(fleet.await(second));
            fleet.awaitEnrolled(fleet.hosts());
            fleet.writeName("a");
            fleet.assertIntact("a");
        }
    }

    @Test
    void fleetsThatBothHaveGroupsMergeOnlyOnRequest() {
        FleetScenario fleet = FleetScenario.standalone(6, /* seed= */ 1);
        formTwoFleets(fleet, "a", "b");
        fleet.writeName("a");
        fleet.writeName("b");

        assertThat(fleet.failureOf(ensure(fleet, /* firstHost= */ 2, "c")))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("pando groups merge");
        fleet.await(fleet.callerOf(List.of(fleet.host(0)))
                .client()
                .repairs()
                .merge(fleet.host(3).address()));
        assertDone(fleet.await(ensure(fleet, /* firstHost= */ 2, "c")));

        fleet.awaitEnrolled(fleet.hosts());
        assertThat(fleet.state().groups()).containsOnlyKeys("a", "b", "c");
        fleet.assertIntact("a", "b");
    }

    @Test
    void fleetsThatShareANameDoNotMerge() {
        FleetScenario fleet = FleetScenario.standalone(6, /* seed= */ 2);
        formTwoFleets(fleet, "a", "a");

        assertThat(fleet.failureOf(ensure(fleet, /* firstHost= */ 2, "b")))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("both have a group 'a'");
        fleet.runFor(3_000);
        assertThat(fleet.holders("a")).hasSize(6);
    }

    /** The hosts that the rebuild has given up may return with groups, and would follow it into the other fleet. */
    @Test
    void rebuiltFleetWithoutGroupsMergesOnlyOnRequest() {
        FleetScenario fleet = FleetScenario.standalone(6, /* seed= */ 1);
        List<SimulatedHost> first = fleet.hosts().subList(0, 3);
        SimulatedHost survivor = fleet.host(2);
        fleet.await(fleet.callerOf(first).client().enrol(List.of(), /* excusesDead= */ false));
        fleet.runFor(10_000); // all three become voters of the metadata group
        fleet.group(METADATA).setStanding(GroupHistory.Standing.DELETED);
        fleet.host(0).crash();
        fleet.host(1).crash();
        fleet.runFor(10_000);
        FleetClient operator = fleet.callerOf(List.of(survivor)).client();
        fleet.await(operator.rebuild());
        fleet.await(operator.repairs().removeHost(fleet.host(0).address()));
        fleet.await(operator.repairs().removeHost(fleet.host(1).address()));
        assertDone(fleet.await(ensure(fleet, /* firstHost= */ 3, "b")));

        assertThat(fleet.failureOf(ensure(fleet, /* firstHost= */ 2, "b")))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll("one was rebuilt", "pando groups merge");
        fleet.await(fleet.callerOf(List.of(fleet.host(3))).client().repairs().merge(survivor.address()));
        assertDone(fleet.await(ensure(fleet, /* firstHost= */ 2, "b")));
    }

    /** Creates a group unless it exists, through a caller that knows three consecutive hosts. */
    private static CompletableFuture<Progress> ensure(FleetScenario fleet, int firstHost, String name) {
        return fleet.callerOf(fleet.hosts().subList(firstHost, firstHost + 3))
                .run(Goal.creation(Goal.Kind.ENSURE, List.of(name), /* replicas= */ 3));
    }

    /** Three hosts race to start the same group: two through their own API, and one for an older client. */
    @Test
    void ofDirectStartsAndAnOlderClientsStartOnlyOneSucceeds() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 3);
        HostPacket.Operate olderClientsStart = new HostPacket.Operate(
                /* id= */ 1, HostPacket.Operation.START, "a", ClusterId.UNKNOWN, /* member= */ null, List.of());
        List<CompletableFuture<?>> starts = List.of(
                fleet.host(0).runtime().start("a"),
                fleet.host(1).runtime().start("a"),
                fleet.requests().operate(fleet.host(2).address(), olderClientsStart));

        assertThat(starts.stream().map(start -> fleet.await(Async.succeeds(start))))
                .containsExactlyInAnyOrder(true, false, false);
        assertThat(fleet.holders("a")).hasSize(1);
    }

    /**
     * A new fleet imports the groups that its hosts already run. Group "a" names host 2 as a member. While that host is
     * down, the fleet cannot know which other groups it has, so any new name could be a duplicate.
     */
    @Test
    void noNameIsCreatedUntilEveryHostThatGroupsNameIsImported() {
        FleetScenario fleet = FleetScenario.standalone(3, /* seed= */ 4);
        fleet.grow("a");
        fleet.append(fleet.host(0), "a", "a");
        fleet.start(fleet.host(2), "b");
        fleet.host(2).kill();
        // Form a fleet although host 2 does not respond.
        fleet.await(fleet.caller().client().enrol(List.of(), /* excusesDead= */ true));

        assertThat(fleet.failureOf(
                        fleet.caller().submit(Goal.creation(Goal.Kind.CREATE, List.of("b"), /* replicas= */ 1))))
                .hasMessageContaining(
                        "has not imported the groups of " + fleet.host(2).address());

        fleet.restart(fleet.host(2));
        fleet.awaitEnrolled(fleet.hosts());
        assertThat(fleet.state().groups()).containsOnlyKeys("a", "b");
        fleet.assertIntact("a");
    }

    @Test
    void groupsRestartServeAndAreFoundWithoutAMetadataQuorum() {
        FleetScenario fleet = FleetScenario.formed(6, /* seed= */ 5);
        fleet.run(creation("a"));
        List<SimulatedHost> lost = loseMetadataQuorum(fleet, "a");
        List<SimulatedHost> survivors = fleet.othersThan(lost.toArray(SimulatedHost[]::new));
        survivors.forEach(fleet::restart);

        survivors.forEach(host -> fleet.await(fleet.write(List.of(host), "a", "written")));

        GroupListing listing = fleet.await(fleet.caller().list());
        assertThat(listing.groups()).singleElement().matches(GroupListing.Group::canServe);
        assertThat(fleet.failureOf(fleet.caller().submit(creation("b"))))
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("has no quorum");
    }

    @Test
    void rebuildKeepsEveryGroupAndTheOldMajorityJoinsWhenItReturns() {
        FleetScenario fleet = FleetScenario.formed(6, /* seed= */ 6);
        fleet.create("a", "b");
        GroupHistory old = fleet.group(METADATA);
        assertThat(fleet.failureOf(fleet.caller().client().rebuild())).hasMessageContaining("needs no rebuild");
        List<SimulatedHost> lost = loseMetadataQuorum(fleet, "a");
        // The rebuild replaces the old metadata group, so the simulation must let hosts delete its files.
        old.setStanding(GroupHistory.Standing.DELETED);

        fleet.await(fleet.caller().client().rebuild());
        GroupHistory rebuilt = fleet.group(METADATA);
        lost.forEach(fleet::restart);

        fleet.awaitEnrolled(fleet.hosts());
        fleet.create("c");
        assertThat(fleet.group(METADATA)).isSameAs(rebuilt).isNotSameAs(old);
        assertThat(fleet.state().groups()).containsOnlyKeys("a", "b", "c");
        fleet.assertIntact("a", "b", "c");
    }

    /**
     * Crashes three of the metadata group's five voters, in a fleet of six hosts, and returns the crashed hosts. Only
     * one of them has a replica of {@code group}, which therefore keeps its quorum. Of the three surviving hosts, two
     * have a replica, and the third has none.
     */
    private static List<SimulatedHost> loseMetadataQuorum(FleetScenario fleet, String group) {
        Map<Boolean, List<SimulatedHost>> voters =
                fleet.voters(METADATA).stream().collect(Collectors.partitioningBy(fleet.voters(group)::contains));
        List<SimulatedHost> withReplica = voters.get(true);
        List<SimulatedHost> withoutReplica = voters.get(false);
        List<SimulatedHost> lost = List.of(withReplica.get(0), withoutReplica.get(0), withoutReplica.get(1));
        lost.forEach(SimulatedHost::crash);
        return lost;
    }

    @Test
    void hostThatWasRemovedDuringItsInterruptedJoinEntersTheFleetAsANewMember() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        SimulatedHost late = fleet.hosts.add();
        late.configure(options -> options.join(fleet.host(0).address()));
        late.start();
        fleet.runUntil(() -> hasStoredMetadata(fleet, late), 30_000, "the join to begin");
        late.crash();
        fleet.eventually(() -> fleet.group(METADATA).configuration().servers().size() == 3, "the removal");
        fleet.runFor(5_000);

        fleet.restart(late);

        fleet.awaitEnrolled(List.of(late));
    }

    /** Makes hosts 0 to 2 one fleet and hosts 3 to 5 another, with one group each. */
    private static void formTwoFleets(FleetScenario fleet, String firstGroup, String secondGroup) {
        CompletableFuture<Progress> first = ensure(fleet, /* firstHost= */ 0, firstGroup);
        CompletableFuture<Progress> second = ensure(fleet, /* firstHost= */ 3, secondGroup);
        assertDone(fleet.await(first));
        assertDone(fleet.await(second));
    }

    private static boolean hasStoredMetadata(FleetScenario fleet, SimulatedHost host) {
        return fleet.history(METADATA).members().stream()
                .filter(member -> member.machine() == host.machine())
                .anyMatch(member -> !member.durable().isEmpty());
    }
}
