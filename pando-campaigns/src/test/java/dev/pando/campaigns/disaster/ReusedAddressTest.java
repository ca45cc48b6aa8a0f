package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts an unrelated fleet, with a group of the same name, at the address of a host that a rebuild has given up. */
@Tag("slow")
final class ReusedAddressTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost survivor = fleet.host(0);
    private final OperatedHost reused = fleet.host(1);
    private final OperatedHost lost = fleet.host(2);

    @Test
    void unrelatedGroupOfTheSameNameDoesNotBlockADrain() {
        List.of(reused, lost).forEach(OperatedHost::stop);
        fleet.recover(survivor, reused, lost);
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        fleet.addHosts(1);
        OperatedHost added = fleet.host(3);
        startUnrelatedFleet();

        // The drain outlasts the command, because the next controller gives the lost hosts time to restart.
        fleet.site.await(fleet.via(survivor).drain(survivor.address()));
        fleet.passUntil(() -> survivor.member(GROUP).isEmpty());

        assertThat(added.member(GROUP)).isPresent();
        assertThat(fleet.read(added)).isEqualTo("{1}");
        assertThat(fleet.read(reused)).isEqualTo("{2}");
    }

    /** The hosts are cut off meanwhile, because the rebuilt fleet would enrol an empty host at that address. */
    private void startUnrelatedFleet() {
        List<OperatedHost> others = fleet.site.hosts(host -> host != reused);
        others.forEach(other -> fleet.disconnect(reused, other));
        fleet.disks.wipe(reused);
        reused.forgetOtherHosts();
        reused.start();
        fleet.assertSucceeds(fleet.via(reused).ensure(List.of(GROUP), /* replicas= */ 1));
        fleet.write(reused, 2);
        others.forEach(other -> fleet.connect(reused, other));
    }
}
