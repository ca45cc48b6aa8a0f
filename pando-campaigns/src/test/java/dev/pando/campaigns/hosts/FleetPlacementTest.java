package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.METADATA;
import static dev.pando.campaigns.hosts.FleetScenario.drain;
import static dev.pando.campaigns.hosts.FleetScenario.rebalance;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.Configuration;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.host.fleet.metadata.OperationRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Where the controller of a simulated fleet puts voters, and when it moves them by itself.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class FleetPlacementTest {

    private static final String[] NAMES = {"a", "b", "c", "d", "e", "f"};
    private static final long REPLACE_AFTER_MS = 10_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainedHostGivesUpItsVoteInTheMetadataGroup(boolean isController) {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
        fleet.create("a", "b");
        SimulatedHost controller = fleet.controller();
        SimulatedHost drained = fleet.voters(METADATA).stream()
                .filter(host -> (host == controller) == isController)
                .findFirst()
                .orElseThrow();

        fleet.run(drain(drained));

        assertThat(fleet.voters(METADATA)).containsExactlyInAnyOrderElementsOf(fleet.othersThan(drained));
        fleet.create("c");
        fleet.assertIntact("a", "b", "c");
        assertThat(drained.runtime().groups()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebalanceWaitsForAnEmptyTargetThatFailsOrNamesIt(boolean restarts) {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
        SimulatedHost target = fleet.othersThan(fleet.controller()).get(0);
        fleet.run(drain(target));

        // The target is drained while the groups are created, so it starts without replicas.
        fleet.create("a", "b", "c", "d");
        fleet.undrain(target);
        CompletableFuture<Long> submitted = fleet.caller().submit(rebalance());
        fleet.runUntil(() -> !target.runtime().groups().isEmpty(), 10_000, "the first move to begin");

        target.kill();
        // A rebalance waits 20 election timeouts (20 s) for a failed host, so this restart comes in time.
        fleet.runFor(8_000);
        if (restarts) {
            fleet.restart(target);
        }

        List<String> warnings = fleet.awaitEnd(fleet.await(submitted)).warnings();
        if (restarts) {
            assertThat(warnings).isEmpty();
            // Four groups of three replicas are spread evenly over four hosts.
            assertThat(target.runtime().groups()).hasSize(3);
            fleet.assertIntact("a", "b", "c", "d");
        } else {
            assertThat(warnings).contains("Host " + target.address() + " was passed over, because it is unreachable.");
        }
    }

    /** Hosts 0 and 1 share a zone. Hosts 2 and 3 have a zone each, so every group needs both. */
    @Test
    void votersAreSpreadOverZones() {
        FleetScenario fleet =
                FleetScenario.formed(4, /* seed= */ 2, (number, options) -> options.zone("zone" + Math.max(1, number)));
        fleet.create("a", "b", "c");
        fleet.run(rebalance());

        assertThat(List.of("a", "b", "c", METADATA))
                .allSatisfy(name -> assertThat(fleet.voters(name)).contains(fleet.host(2), fleet.host(3)));
    }

    @Test
    void hostsWithoutDiskSpaceOrSlotsGetNoFurtherReplica() {
        FleetScenario fleet = FleetScenario.formed(
                5, /* seed= */ 3, (number, options) -> number == 0 ? options.maxGroups(1) : options);
        fleet.host(1).disk().setCapacity(fleet.host(1).disk().used() + (4 << 20)); // too little for a replica

        fleet.create("a", "b", "c");
        fleet.run(rebalance());

        assertThat(fleet.host(0).runtime().groups()).hasSize(1);
        assertThat(fleet.host(1).runtime().groups()).isEmpty();
        fleet.assertIntact("a", "b", "c");
    }

    @Test
    void hostThatStaysDownIsReplacedAfterTheDelayAndTwoGroupsAtATime() {
        FleetScenario fleet = selfHealing(4);
        SimulatedHost lost = fleet.controller();
        lost.crash();
        fleet.runFor(REPLACE_AFTER_MS - 1_000);
        assertThat(replacements(fleet)).isEmpty();

        // Sample the number of moving groups throughout the replacement.
        Set<Long> concurrentMoves = new TreeSet<>();
        fleet.runUntil(
                () -> {
                    concurrentMoves.add(countMovingGroups(fleet));
                    return replacements(fleet).stream().anyMatch(operation -> !operation.isRunning());
                },
                30_000,
                "the replacement");

        assertThat(concurrentMoves).containsExactly(0L, 1L, 2L);
        fleet.assertIntact(NAMES);
    }

    @Test
    void controllerMovesNoReplicaWhileHalfOfTheHostsAreUnreachable() {
        FleetScenario fleet = selfHealing(6);
        // Six hosts have five metadata voters, so three are a quorum. The other hosts stay cut off until heal().
        List<SimulatedHost> quorum = fleet.voters(METADATA).subList(0, 3);
        List<Configuration> before = configurations(fleet);
        fleet.othersThan(quorum.toArray(SimulatedHost[]::new)).forEach(fleet::cutOff);

        fleet.runFor(40_000);
        assertThat(fleet.leader(METADATA)).isIn(quorum);
        fleet.heal();
        fleet.runFor(15_000);

        assertThat(replacements(fleet)).isEmpty();
        assertThat(configurations(fleet)).isEqualTo(before);
    }

    @Test
    void idleFleetWritesNothingAndItsMetadataGroupQuiesces() {
        FleetScenario fleet = selfHealing(4);
        fleet.awaitSilence();
        long steps = fleet.steps(METADATA);
        long commits = fleet.history(METADATA).committedIndex();

        fleet.runFor(60_000);

        assertThat(fleet.history(METADATA).committedIndex()).isEqualTo(commits);
        assertThat(fleet.steps(METADATA)).isEqualTo(steps);
    }

    /** Returns a fleet that moves the replicas of a failed host elsewhere by itself. */
    private static FleetScenario selfHealing(int hosts) {
        FleetScenario fleet = FleetScenario.formed(
                hosts, /* seed= */ 4, (number, options) -> options.replaceAfter(Duration.ofMillis(REPLACE_AFTER_MS)));
        fleet.create(NAMES);
        return fleet;
    }

    private static List<OperationRecord> replacements(FleetScenario fleet) {
        return fleet.state().operations().values().stream()
                .filter(operation -> operation.goal().kind() == Goal.Kind.REPLACE)
                .toList();
    }

    private static List<Configuration> configurations(FleetScenario fleet) {
        return Stream.of(NAMES).map(name -> fleet.group(name).configuration()).toList();
    }

    /** A group has a fourth member while one of its three replicas moves. */
    private static long countMovingGroups(FleetScenario fleet) {
        return configurations(fleet).stream()
                .filter(configuration -> configuration.servers().size() > 3)
                .count();
    }
}
