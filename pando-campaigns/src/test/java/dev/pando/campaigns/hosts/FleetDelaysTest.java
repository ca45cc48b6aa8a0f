package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.FleetScenario.METADATA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.host.fleet.metadata.Goal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How long a fleet's controller waits before it gives up on a host. The election timeout is one second.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class FleetDelaysTest {
    private static final long REPLACE_AFTER_MS = 20_000;

    /** The controller looks at the hosts once per election timeout, so a delay may end this much sooner. */
    private static final long TICK_MS = 1_000;

    /** Enough for the controller to notice a failure and to act. */
    private static final long REACTION_MS = 10_000;

    @Test
    void hostIsReplacedOnlyAfterItHasBeenDownForTheWholeDelay() {
        FleetScenario fleet = selfHealing(4);
        fleet.runFor(REPLACE_AFTER_MS); // a new controller waits in any case

        replicaHolder(fleet).crash();

        assertReplacementAfterTheWholeDelay(fleet);
    }

    @Test
    void hostThatReturnedBrieflyGetsTheWholeDelayAgain() {
        FleetScenario fleet = selfHealing(4);
        SimulatedHost host = replicaHolder(fleet);
        host.crash();
        fleet.runFor(REPLACE_AFTER_MS / 2);
        fleet.restart(host);
        fleet.runFor(REACTION_MS);

        host.crash();

        assertReplacementAfterTheWholeDelay(fleet);
    }

    @Test
    void hostThatIsStillDownAfterAnOutageGetsTheWholeDelayAgain() {
        FleetScenario fleet = selfHealing(6);
        SimulatedHost late = replicaHolder(fleet);
        SimulatedHost returning = fleet.othersThan(fleet.controller(), late).get(0);
        // Two of six hosts are a third, which counts as an outage. No host is replaced while it lasts.
        late.crash();
        returning.crash();
        fleet.runFor(2 * REPLACE_AFTER_MS);

        fleet.restart(returning);

        assertReplacementAfterTheWholeDelay(fleet);
    }

    @Test
    void replacementThatFindsNoTargetIsRetriedOnlyAfterSixtyElectionTimeouts() {
        FleetScenario fleet = selfHealing(4);
        SimulatedHost spare = fleet.othersThan(fleet.voters("a").toArray(SimulatedHost[]::new))
                .get(0);
        spare.disk().setCapacity(spare.disk().used() + (4 << 20)); // too little for another replica
        replicaHolder(fleet).crash();
        fleet.runUntil(() -> replacements(fleet) == 1, REPLACE_AFTER_MS + REACTION_MS, "the first attempt");

        fleet.runFor(60_000 - TICK_MS);

        assertThat(fleet.state().running()).isEmpty();
        assertThat(replacements(fleet)).isEqualTo(1);
        fleet.runUntil(() -> replacements(fleet) == 2, REACTION_MS, "the second attempt");
    }

    @Test
    void metadataVoterKeepsItsVoteForTenElectionTimeoutsOfEachFailure() {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
        SimulatedHost voter = voterBesideTheController(fleet, METADATA);
        voter.crash();
        fleet.runFor(5_000);
        fleet.restart(voter);
        fleet.runFor(REACTION_MS);

        voter.crash();
        fleet.runFor(10_000 - TICK_MS);

        assertThat(fleet.voters(METADATA)).contains(voter);
        fleet.runUntil(() -> !fleet.voters(METADATA).contains(voter), REACTION_MS, "another host to get the vote");
    }

    @Test
    void rebalanceWaitsTwentyElectionTimeoutsForAHostThatFailsMeanwhile() {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
        SimulatedHost target = fleet.othersThan(fleet.controller()).get(0);
        fleet.run(FleetScenario.drain(target));

        // The target is drained while the groups are created, so it starts without replicas.
        fleet.create("a", "b", "c", "d");
        fleet.undrain(target);
        CompletableFuture<Long> submitted = fleet.caller().submit(FleetScenario.rebalance());
        fleet.runUntil(() -> !target.runtime().groups().isEmpty(), REACTION_MS, "the first move to begin");

        target.kill();
        fleet.runFor(20_000);

        long token = fleet.await(submitted);
        assertThat(fleet.state().isRunning(token)).isTrue();
        assertThat(fleet.awaitEnd(token).warnings()).anyMatch(warning -> warning.contains("was passed over"));
    }

    @Test
    void drainWaitsSixHundredElectionTimeoutsForItsOnlyTarget() {
        FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);
        SimulatedHost target = fleet.othersThan(fleet.controller()).get(0);
        SimulatedHost source = fleet.othersThan(fleet.controller(), target).get(0);
        fleet.run(FleetScenario.drain(target));
        fleet.create("a", "b");
        fleet.undrain(target);
        CompletableFuture<Long> submitted = fleet.caller().submit(FleetScenario.drain(source));
        fleet.runUntil(() -> !target.runtime().groups().isEmpty(), REACTION_MS, "the first move to begin");

        target.kill();
        fleet.runFor(600_000);

        long token = fleet.await(submitted);
        assertThat(fleet.state().isRunning(token)).isTrue();
        assertThat(fleet.awaitEnd(token).state()).isEqualTo(Fleet.Operation.State.FAILED);
    }

    /** Returns a fleet that moves the replicas of a failed host elsewhere by itself. */
    private static FleetScenario selfHealing(int hosts) {
        FleetScenario fleet = FleetScenario.formed(
                hosts, /* seed= */ 4, (number, options) -> options.replaceAfter(Duration.ofMillis(REPLACE_AFTER_MS)));
        fleet.create("a");
        return fleet;
    }

    private static SimulatedHost replicaHolder(FleetScenario fleet) {
        return voterBesideTheController(fleet, "a");
    }

    /** Returns a voter of the group that is not the controller, whose successor would start every delay again. */
    private static SimulatedHost voterBesideTheController(FleetScenario fleet, String group) {
        SimulatedHost controller = fleet.controller();
        List<SimulatedHost> voters = fleet.voters(group);
        return voters.stream().filter(host -> host != controller).findFirst().orElseThrow();
    }

    private static void assertReplacementAfterTheWholeDelay(FleetScenario fleet) {
        fleet.runFor(REPLACE_AFTER_MS - 2 * TICK_MS);
        assertThat(replacements(fleet)).isZero();
        fleet.runUntil(() -> replacements(fleet) == 1, REACTION_MS, "the replacement");
    }

    private static long replacements(FleetScenario fleet) {
        return fleet.state().operations().values().stream()
                .filter(operation -> operation.goal().kind() == Goal.Kind.REPLACE)
                .count();
    }
}
