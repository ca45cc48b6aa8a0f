package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.MetadataMachine;
import dev.pando.runtime.local.LocalMember;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A command for a fleet's metadata group may be delayed until the situation that caused it has passed. Such a command
 * must change nothing.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class LateCommandsTest {
    private final FleetScenario fleet = FleetScenario.formed(4, /* seed= */ 1);

    @Test
    void lateReportDoesNotListAHostThatHasLeftTheGroup() {
        fleet.create("a");
        GroupRecord before = fleet.state().active("a").get(0);
        SimulatedHost drained = fleet.voters("a").get(0);
        fleet.run(FleetScenario.drain(drained));
        fleet.assertIntact("a");

        Command.Sighting outdated = new Command.Sighting(before, /* replica= */ null);
        commit(new Command.Report(drained.address(), List.of(outdated)));

        assertThat(fleet.state().active("a").get(0).hosts())
                .containsExactlyInAnyOrderElementsOf(FleetScenario.addresses(fleet.othersThan(drained)));
    }

    @Test
    void lateDrainDoesNotKeepReplicasFromAHostThatWasUndrained() {
        SimulatedHost host = fleet.othersThan(fleet.controller()).get(0);
        long token = fleet.submit(FleetScenario.drain(host));
        fleet.awaitDone(token);
        commit(new Command.Undrain(host.address()));

        commit(new Command.Drain(token));

        fleet.create("a", "b");
        assertThat(host.runtime().groups()).isNotEmpty();
    }

    @Test
    void lateCancellationLeavesACreationDone() {
        long token = fleet.submit(FleetScenario.creation("a"));
        fleet.awaitDone(token);

        commit(new Command.Cancel(token));

        assertThat(fleet.state().operation(token).summary().state()).isEqualTo(Fleet.Operation.State.DONE);
    }

    /** Submits a command directly to the metadata group, and checks that it reports no error. */
    private void commit(Command command) {
        LocalMember leader = fleet.controller().runtime().metadataMember().orElseThrow();
        MetadataMachine.Result result =
                fleet.await(leader.machine(MetadataMachine.TYPE).submitAsync(command));
        assertThat(result.message()).isEmpty();
    }
}
