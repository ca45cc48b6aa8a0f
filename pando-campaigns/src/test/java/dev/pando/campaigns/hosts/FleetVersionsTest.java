package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.testkit.world.LastValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An application declares a version for its state machine, and a group activates that version once all its members
 * support it. In a fleet, every host must also support the protocol level that has versions.
 *
 * <p>{@link FleetScenario} explains fleets, their controller and their metadata group.
 */
@Tag("slow")
final class FleetVersionsTest {
    private final FleetScenario fleet = new FleetScenario(4, /* seed= */ 1, group -> deployedOptions());

    /** The version with which replicas start from now on. */
    private int version;

    private RaftOptions deployedOptions() {
        return Raft.options().segmentBytes(16 << 10).machine(LastValue.TYPE.withVersion(version), LastValue::new);
    }

    /** Creates an idle group on the first three hosts, beside a drained host . */
    private void start() {
        for (SimulatedHost host : fleet.hosts()) {
            host.setPeers(HostScenario.addresses(fleet.hosts()));
            fleet.restart(host);
        }
        fleet.awaitEnrolled(fleet.hosts());
        fleet.run(FleetScenario.drain(fleet.host(3)));
        fleet.run(FleetScenario.creation("a"));
        fleet.awaitSilence("a");
    }

    private int activeVersion() {
        return fleet.group("a").configuration().machines().get(0).version();
    }

    @Test
    void idleGroupActivatesAVersionWithItsLastHostAndThenRejectsOlderCode() {
        start();
        version = 1;
        for (SimulatedHost host : fleet.voters("a")) {
            assertThat(activeVersion()).isZero();
            fleet.restart(host);
            fleet.runFor(5_000);
            fleet.awaitSilence("a");
        }
        assertThat(activeVersion()).isEqualTo(1);

        version = 0;
        assertThat(fleet.failureOf(
                        fleet.host(3).runtime().join("a", List.of(fleet.host(0).address()))))
                .hasMessageContaining("version 1 of state machine 'value', but this member supports only version 0");
    }
}
