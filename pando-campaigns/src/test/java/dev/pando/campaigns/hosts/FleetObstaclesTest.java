package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.METADATA;
import static dev.pando.campaigns.hosts.FleetScenario.assertDone;
import static dev.pando.campaigns.hosts.FleetScenario.creation;
import static dev.pando.campaigns.hosts.FleetScenario.drain;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupListing;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fleets whose hosts change their addresses, run out of disk space or lose their metadata.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class FleetObstaclesTest {
    private static Goal ensureWithOneReplica(String name) {
        return Goal.creation(Goal.Kind.ENSURE, List.of(name), /* replicas= */ 1);
    }

    private static Progress run(FleetScenario fleet, List<SimulatedHost> via, Goal goal) {
        return fleet.await(fleet.callerOf(via).run(goal));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unrelatedHostAtTheAddressOfALostOneKeepsItsGroups(boolean hasFleet) {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
        fleet.create("a", "b");
        SimulatedHost lost = fleet.othersThan(fleet.controller()).get(0);
        List<SimulatedHost> rest = fleet.othersThan(lost);
        SimulatedHost unrelated = fleet.addHost();
        fleet.start(unrelated, "other");
        if (hasFleet) {
            assertDone(run(fleet, List.of(unrelated), ensureWithOneReplica("other")));
        }
        takeOverAddress(fleet, lost, unrelated);
        fleet.runFor(5_000);

        // A drain names an address, and for this fleet the address still means the lost host.
        Progress end = run(fleet, rest, drain(unrelated));

        assertThat(fleet.holders("other")).containsExactly(unrelated);
        assertDone(end);
        assertThat(fleet.await(fleet.callerOf(rest).list()).groups())
                .extracting(GroupListing.Group::name)
                .containsExactly("a", "b");
    }

    @Test
    void hostsThatSwapAddressesStayEnrolledAndTheDrainedOneStaysDrained() {
        FleetScenario fleet = FleetScenario.formed(5, /* seed= */ 1);
        SimulatedHost drained = fleet.host(0);
        SimulatedHost other = fleet.host(1);
        fleet.run(drain(drained));
        drained.kill();
        other.kill();
        drained.machine().swapAddresses(other.machine());
        fleet.restart(other);
        fleet.runFor(200);
        fleet.restart(drained);
        fleet.runFor(20_000);

        fleet.start(other, "direct");
        assertDone(run(fleet, fleet.hosts(), Goal.creation(Goal.Kind.CREATE, List.of("g"), /* replicas= */ 4)));

        assertThat(fleet.holders("g")).isEqualTo(fleet.othersThan(drained));
        assertThat(fleet.state().isDrained(drained.address())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void fleetFollowsHostsThatMoveOneAtATime(int count) {
        FleetScenario fleet = FleetScenario.standalone(count, /* seed= */ 1);
        fleet.run(Goal.creation(Goal.Kind.CREATE, List.of("a"), count));
        for (SimulatedHost host : fleet.hosts()) {
            host.kill();
            host.machine().move();
            fleet.restart(host);
            fleet.start(host, "on-" + host.machine().number());
            fleet.runFor(5_000);
        }

        assertThat(fleet.state().hosts()).containsOnlyKeys(FleetScenario.addresses(fleet.hosts()));
    }

    @Test
    void rebuildReunitesHostsThatHaveAllMoved() {
        FleetScenario fleet = FleetScenario.standalone(3, /* seed= */ 1);
        fleet.run(Goal.creation(Goal.Kind.CREATE, List.of("a", "b", "c"), /* replicas= */ 1));
        fleet.hosts().forEach(SimulatedHost::kill);
        fleet.hosts().forEach(host -> host.machine().move());
        fleet.hosts().forEach(fleet::restart);
        fleet.runFor(5_000);

        fleet.hosts().forEach(host -> fleet.history(METADATA).damaged(host.machine()));
        fleet.await(fleet.callerOf(fleet.hosts()).client().rebuild());

        assertDone(run(fleet, fleet.hosts(), creation("g")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupsAreDeletedWhileAllDisksAreFull(boolean restarts) {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        fleet.create("a", "b");
        fleet.hosts().forEach(host -> host.disk().setCapacity(host.disk().used()));
        if (restarts) {
            fleet.hosts().forEach(fleet::restart);
        }
        // Each operation grows the metadata log. Together they exceed the first segment of an ordinary group.
        for (int i = 0; i < 150; i++) {
            assertDone(fleet.await(fleet.caller().run(ensureWithOneReplica("a"))));
        }

        assertDone(run(fleet, fleet.hosts(), Goal.deletion(List.of("a"))));

        assertThat(fleet.holders("a")).isEmpty();
    }

    /** Deletes the files whose names end with the suffix. The empty suffix deletes all files of the replica. */
    @ParameterizedTest
    @ValueSource(strings = {"identity", ".log", "vote", ""})
    void lostFilesOfTheMetadataGroupAreReplaced(String suffix) throws IOException {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        fleet.create("a");
        SimulatedHost host = fleet.controller();
        fleet.await(host.runtime().close());
        host.kill();
        fleet.history(METADATA).damaged(host.machine());
        Path directory = host.replicaDir(METADATA);
        for (Path file : host.disk().files().keySet()) {
            if (file.startsWith(directory) && file.toString().endsWith(suffix)) {
                host.disk().delete(file);
            }
        }
        fleet.restart(host);
        fleet.runFor(30_000);

        fleet.create("b");

        fleet.assertIntact("a", "b");
    }

    @Test
    void joinNeedsNoMetadataQuorum() {
        FleetScenario fleet = FleetScenario.formed(5, /* seed= */ 1);
        SimulatedHost joiner = fleet.othersThan(fleet.controller()).get(0);
        SimulatedHost founder = fleet.controller();
        joiner.kill();
        fleet.start(founder, "g");
        fleet.othersThan(joiner, founder).forEach(SimulatedHost::kill);
        fleet.runFor(5_000);
        fleet.restart(joiner);

        fleet.join(joiner, "g", founder);

        assertThat(fleet.append(joiner, "g", "entry").index()).isPositive();
    }

    @Test
    void clientIgnoresANamesakeInAnotherFleetAtTheAddressOfALostHost() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        SimulatedHost lost = fleet.othersThan(fleet.controller()).get(0);
        List<SimulatedHost> via = List.of(fleet.controller());
        fleet.start(lost, "g");
        SimulatedHost unrelated = fleet.addHost();
        assertDone(run(fleet, List.of(unrelated), ensureWithOneReplica("g")));
        takeOverAddress(fleet, lost, unrelated);

        CompletableFuture<?> write = fleet.write(via, "g", "entry");
        fleet.runFor(5_000);
        assertThat(fleet.read(unrelated, "g")).isEmpty();

        fleet.restart(lost);
        fleet.await(write);
        assertThat(fleet.read(lost, "g")).containsExactly("entry");
    }

    @Test
    void ensureRejectsAGroupThatHasLostAllItsReplicas() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        fleet.start(fleet.host(0), "g");
        fleet.wipe(fleet.host(0));
        fleet.restart(fleet.host(0));
        fleet.runFor(10_000);

        assertThat(run(fleet, fleet.hosts(), ensureWithOneReplica("g")).message())
                .contains("is missing", "Restore it from a backup, or delete it");
    }

    @Test
    void manualJoinsAndLeavesAreRecorded() {
        FleetScenario fleet = FleetScenario.formed(3, /* seed= */ 1);
        fleet.grow("g");
        fleet.runFor(3_000);
        assertThat(fleet.state().active("g").get(0).hosts()).hasSize(3);

        fleet.leave(fleet.host(0), "g");
        fleet.runFor(3_000);

        assertThat(fleet.state().active("g").get(0).hosts()).hasSize(2);
    }

    /** Kills a host, and restarts an unrelated one at its address. */
    private static void takeOverAddress(FleetScenario fleet, SimulatedHost lost, SimulatedHost unrelated) {
        lost.kill();
        unrelated.kill();
        unrelated.machine().swapAddresses(lost.machine());
        fleet.restart(unrelated);
    }
}
