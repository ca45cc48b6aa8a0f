package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.METADATA;
import static dev.pando.campaigns.hosts.FleetScenario.creation;
import static dev.pando.campaigns.hosts.FleetScenario.drain;
import static dev.pando.campaigns.hosts.FleetScenario.rebalance;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.HostRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hosts that return to a simulated fleet with outdated, lost or foreign data.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class ReturningHostTest {

    private final FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);

    @Test
    void hostThatMissedADeletionDeletesItsReplicaAndLeadsClientsToTheNewCluster() {
        fleet.create("a", "b");
        SimulatedHost absent = fleet.awaitLeader("a");
        fleet.append(absent, "a", "deleted");
        absent.crash();
        fleet.run(Goal.deletion(List.of("a")));
        fleet.run(creation("a"));

        fleet.restart(absent);
        fleet.await(fleet.write(List.of(absent), "a", "a"));

        fleet.assertIntact("a", "b");
        assertThat(absent.state("a")).isNull();
    }

    @Test
    void hostThatMissedItsDrainDeletesItsReplicas() {
        fleet.create("a");
        SimulatedHost absent = fleet.awaitLeader("a");
        absent.crash();
        fleet.run(drain(absent));

        fleet.restart(absent);

        fleet.assertIntact("a");
        assertThat(absent.state("a")).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void wipedPeerRejoinsTheSameFleetAndIsRefilled(int number) {
        fleet.create("a", "b");
        ClusterId id = fleet.state().lineage().id();
        fleet.wipe(fleet.host(number));

        fleet.restart(fleet.host(number));
        fleet.awaitEnrolled(fleet.hosts());
        fleet.run(rebalance());

        fleet.assertIntact("a", "b");
        assertThat(fleet.state().lineage().id()).isEqualTo(id);

        // Each of the four hosts has one member in the metadata group, and three of them vote.
        fleet.eventually(
                () -> fleet.group(METADATA).configuration().servers().size() == 4
                        && fleet.group(METADATA).configuration().voters().size() == 3,
                "the lost member of the metadata group to be replaced");
    }

    @Test
    void drainedHostStaysDrainedWithAnEmptyDisk() {
        SimulatedHost host = fleet.host(1);
        fleet.run(drain(host));
        fleet.wipe(host);
        fleet.restart(host);
        fleet.awaitEnrolled(fleet.hosts());

        fleet.create("a", "b");
        fleet.run(rebalance());

        assertThat(host.runtime().groups()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copyOfAnotherHostsDiskDoesNotDisplaceTheOriginal(boolean isOfController) throws IOException {
        fleet.create("a", "b");
        SimulatedHost original = isOfController
                ? fleet.controller()
                : fleet.othersThan(fleet.controller()).get(0);
        SimulatedHost impostor = fleet.othersThan(original).get(2);
        HostRecord recorded = fleet.state().hosts().get(original.address());
        // copyDisk() also kills the host.
        Map<Path, byte[]> files = fleet.copyDisk(original);
        fleet.restart(original);
        fleet.runFor(5_000);

        fleet.restartWith(impostor, files);
        fleet.runFor(15_000);
        fleet.create("c");

        assertThat(fleet.state().hosts()).containsEntry(original.address(), recorded);
        assertThat(fleet.voters("c")).containsExactlyInAnyOrderElementsOf(fleet.othersThan(impostor));
        impostor.kill();
        fleet.run(drain(impostor));
        fleet.assertIntact("a", "b", "c");
    }

    @Test
    void oldCopyOfAHostsOwnDiskRevivesNeitherADeletedGroupNorAMovedReplica() throws IOException {
        fleet.create("a", "b");
        SimulatedHost host = fleet.voters("a").stream()
                .filter(fleet.voters("b")::contains)
                .findFirst()
                .orElseThrow();
        Map<Path, byte[]> files = fleet.copyDisk(host);
        fleet.restart(host);
        fleet.run(Goal.deletion(List.of("a")));
        fleet.run(drain(host));

        fleet.restartWith(host, files);

        fleet.eventually(() -> host.runtime().groups().isEmpty(), "the outdated replicas to be deleted");
        fleet.awaitEnrolled(fleet.hosts());
        assertThat(fleet.state().groups()).containsOnlyKeys("b");
        assertThat(fleet.state().isDrained(host.address())).isTrue();
        fleet.assertIntact("b");
    }

    @Test
    void replicaThatKnowsNoneOfItsIdleGroupsOtherVotersCatchesUp() {
        FleetScenario fleet = FleetScenario.formed(5, /* seed= */ 1);
        fleet.create("a");
        List<SimulatedHost> voters = fleet.voters("a");

        // While one voter is down, the replicas of both others move to new hosts.
        voters.get(0).kill();
        fleet.runFor(15_000);
        fleet.run(FleetScenario.drain(voters.get(1)));
        fleet.run(FleetScenario.drain(voters.get(2)));
        fleet.awaitSilence("a");

        fleet.restart(voters.get(0));

        fleet.assertIntact("a");
    }
}
