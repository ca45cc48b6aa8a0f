package dev.pando.campaigns.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quick case of {@link FleetRecoveryTest}, which every build runs. */
@Tag("extended")
final class FleetRebuildTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost a = fleet.host(0);
    private final OperatedHost b = fleet.host(1);
    private final OperatedHost c = fleet.host(2);

    @Test
    void rebuiltFleetKeepsItsWritesAndTheLostMajorityDoesNotServeAgain() {
        b.stop();
        c.stop();
        fleet.recover(a, b, c);
        fleet.assertSucceeds(fleet.via(a).rebuildFleet());
        fleet.write(a, 2);
        fleet.assertSucceeds(fleet.via(a).removeHost(b.address()));
        fleet.assertSucceeds(fleet.via(a).removeHost(c.address()));

        fleet.startAndAssertNotServing(b, c);

        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }
}
