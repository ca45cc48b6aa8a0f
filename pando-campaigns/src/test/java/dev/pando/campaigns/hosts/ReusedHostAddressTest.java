package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.assertDone;
import static dev.pando.campaigns.hosts.FleetScenario.creation;
import static dev.pando.campaigns.hosts.HostScenario.addresses;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.StartException;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks which fleet, if any, a host with an empty disk enters when a running fleet already lists its address or that
 * of one of its peers. The host may be a wiped member of that fleet, or belong to a new fleet that reuses the address.
 * A <i>fleet</i> is a set of hosts that share one metadata group. A host's <i>peers</i> are the addresses with which it
 * is configured to form a fleet.
 */
@Tag("slow")
final class ReusedHostAddressTest {
    private static final long SETTLE_MS = 15_000;

    @Test
    void peersThatReuseOneAddressOfAFleetDoNotEnterIt() {
        FleetScenario fleet = fleetWithoutRecordedPeers();
        List<SimulatedHost> peers = fleet.hosts().subList(2, 5);
        fleet.wipe(fleet.host(2));

        startAsPeers(fleet, peers);
        fleet.runFor(SETTLE_MS);

        assertThat(peers).allSatisfy(host -> assertThat(fleetOf(host)).isEmpty());
        assertThat(fleet.host(2).failure())
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(fleet.state().lineage().id().toString(), "--join", "remove-host");
        fleet.writeName("a");
    }

    @Test
    void peersFormTheirOwnFleetOnceTheLostHostIsRemoved() {
        FleetScenario fleet = FleetScenario.standalone(5, /* seed= */ 1);
        fleet.await(fleet.callerOf(fleet.hosts().subList(0, 3)).client().enrol(List.of(), /* excusesDead= */ false));
        fleet.runFor(10_000); // all three become voters of the metadata group
        List<SimulatedHost> peers = fleet.hosts().subList(2, 5);
        fleet.wipe(fleet.host(2));
        startAsPeers(fleet, peers);
        fleet.runFor(SETTLE_MS);

        remove(fleet, fleet.host(2), /* via= */ fleet.host(0));
        fleet.restart(fleet.host(2));

        fleet.eventually(() -> peers.stream().allMatch(host -> fleetOf(host).isPresent()), "the second fleet");
        assertThat(peers)
                .allSatisfy(host -> assertThat(fleetOf(host))
                        .isEqualTo(fleetOf(fleet.host(2)))
                        .isNotEqualTo(fleetOf(fleet.host(0))));
    }

    @Test
    void hostAtAReusedAddressWaitsWhileAPeerIsDown() {
        FleetScenario fleet = fleetWithoutRecordedPeers();
        SimulatedHost reused = fleet.host(2);
        fleet.wipe(reused);
        fleet.host(3).kill();
        reused.setPeers(addresses(fleet.hosts().subList(2, 5)));

        fleet.restart(reused);
        fleet.runFor(SETTLE_MS);

        assertThat(fleetOf(reused)).isEmpty();
        assertThat(reused.runtime().fleet().orElseThrow().toString()).contains("remove-host");
    }

    @Test
    void peersThatListOneRunningHostOfAFleetDoNotEnterIt() {
        FleetScenario fleet = fleetWithoutRecordedPeers();
        List<SimulatedHost> added = fleet.hosts().subList(3, 5);
        added.forEach(host -> host.setPeers(addresses(fleet.hosts().subList(2, 5))));

        added.forEach(fleet::restart);
        fleet.runFor(SETTLE_MS);

        assertThat(added)
                .allSatisfy(host -> assertThat(fleetOf(host)).isEmpty())
                .anySatisfy(host -> assertThat(host.failure()).isInstanceOf(StartException.class));
    }

    @Test
    void hostThatJoinsAnotherFleetIgnoresTheOneThatListsItsAddress() {
        FleetScenario fleet = fleetWithoutRecordedPeers();
        SimulatedHost reused = fleet.host(2);
        SimulatedHost named = fleet.host(3);
        fleet.wipe(reused);
        named.kill();
        reused.configure(options -> options.join(named.address()));

        fleet.restart(reused);
        fleet.runFor(SETTLE_MS);
        fleet.restart(named);

        fleet.eventually(() -> fleetOf(reused).isPresent() && fleetOf(named).isPresent(), "the second fleet");
        assertThat(fleetOf(reused)).isEqualTo(fleetOf(named)).isNotEqualTo(fleetOf(fleet.host(0)));
    }

    /** The list has three consecutive hosts: exactly those of the fleet, or two of them and one that is gone. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void wipedHostWhoseListNamesASecondHostOfTheFleetIsReplaced(int firstPeer) {
        FleetScenario fleet = fleetWithoutRecordedPeers();
        SimulatedHost wiped = fleet.host(2);
        fleet.host(3).kill();
        fleet.wipe(wiped);
        wiped.setPeers(addresses(fleet.hosts().subList(firstPeer, firstPeer + 3)));

        fleet.restart(wiped);

        awaitFleetOf(fleet, wiped, fleet.host(0));
        fleet.awaitEnrolled(List.of(wiped));
    }

    @Test
    void wipedHostWithTheFleetsFirstListIsReplacedAfterItsPeersAreGone() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        SimulatedHost wiped = fleet.host(2);
        List<SimulatedHost> added = List.of(join(fleet, wiped), join(fleet, wiped));
        for (SimulatedHost gone : List.of(fleet.host(0), fleet.host(1))) {
            gone.kill();
            remove(fleet, gone, /* via= */ wiped);
        }
        fleet.wipe(wiped);

        fleet.restart(wiped);

        awaitFleetOf(fleet, wiped, added.getFirst());
    }

    /** With one added host, the fleet loses its only voter, and so has no controller to invite the wiped host. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void wipedHostThatIsItsOnlyPeerReturnsToItsFleet(int addedHosts) {
        FleetScenario fleet = new FleetScenario(1, /* seed= */ 1);
        SimulatedHost first = fleet.host(0);
        startAsPeers(fleet, List.of(first));
        fleet.awaitEnrolled(List.of(first));
        for (int added = 0; added < addedHosts; added++) {
            join(fleet, first);
        }
        fleet.wipe(first);
        fleet.runFor(SETTLE_MS);

        fleet.restart(first);

        awaitFleetOf(fleet, first, fleet.host(1));
    }

    @Test
    void hostThatIsItsOnlyPeerDoesNotStartAtTheAddressOfAnotherFleet() {
        FleetScenario fleet = fleetWithoutRecordedPeers();
        SimulatedHost reused = fleet.host(2);
        fleet.wipe(reused);

        startAsPeers(fleet, List.of(reused));
        fleet.runFor(SETTLE_MS);

        assertThat(reused.failure()).isInstanceOf(StartException.class);
    }

    /** Makes hosts 0 to 2 a fleet whose id matches no list of peers, as in 0.7. Hosts 3 and 4 stay empty. */
    private static FleetScenario fleetWithoutRecordedPeers() {
        FleetScenario fleet = FleetScenario.standalone(5, /* seed= */ 1);
        assertDone(fleet.await(fleet.callerOf(fleet.hosts().subList(0, 3)).run(creation("a"))));
        fleet.runFor(10_000); // all three become voters of the metadata group
        return fleet;
    }

    private static void startAsPeers(FleetScenario fleet, List<SimulatedHost> peers) {
        peers.forEach(host -> host.setPeers(addresses(peers)));
        peers.forEach(fleet::restart);
    }

    private static SimulatedHost join(FleetScenario fleet, SimulatedHost via) {
        SimulatedHost added = fleet.hosts.add();
        added.configure(options -> options.join(via.address()));
        fleet.restart(added);
        fleet.awaitEnrolled(List.of(added));
        fleet.runFor(10_000); // the metadata group adjusts its voters
        return added;
    }

    private static void remove(FleetScenario fleet, SimulatedHost lost, SimulatedHost via) {
        fleet.runFor(5_000); // the fleet may need a new controller
        fleet.await(fleet.callerOf(List.of(via)).client().repairs().removeHost(lost.address()));
        fleet.runFor(10_000); // the metadata group adjusts its voters
    }

    private static void awaitFleetOf(FleetScenario fleet, SimulatedHost host, SimulatedHost member) {
        fleet.eventually(() -> fleetOf(host).isPresent(), host + " to enter a fleet");
        assertThat(fleetOf(host)).isEqualTo(fleetOf(member));
    }

    private static Optional<ClusterId> fleetOf(SimulatedHost host) {
        return host.isUp() ? host.runtime().fleet().flatMap(Fleet::id) : Optional.empty();
    }
}
