package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Shows that the checks of the fleet simulation can fail. The checks accept a loss that the operator has announced to
 * the {@link Oracle}, so these tests change a disk without announcing it. A violation's message begins with the name of
 * its check.
 */
@Tag("slow")
final class FleetChecksTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
    private final OperatedHost host = fleet.host(0);
    private final FleetTraffic traffic = new FleetTraffic(fleet.site, new ResponseChecks(fleet.site, fleet.oracle));

    FleetChecksTest() {
        write();
    }

    @Test
    void unannouncedRollbackIsASilentLoss() {
        Disks.Image before = fleet.disks.snapshot(host);
        write();

        replaceFiles(before.files());

        assertThatThrownBy(this::write).hasMessageStartingWith("NoSilentLoss");
    }

    @Test
    void announcedRollbackAccountsForTheLaterWrites() {
        Disks.Image before = fleet.disks.snapshot(host);
        write();

        fleet.disks.install(before, host);
        host.start();

        write();
    }

    @Test
    void predecessorOnAHostThatHasRunItsSuccessorIsAWayBack() {
        Disks.Image before = fleet.disks.snapshot(host);
        fleet.disks.recover(host, GROUP);
        host.start();
        write();

        replaceFiles(before.files());

        assertThatThrownBy(this::write).hasMessageStartingWith("NoWayBack");
    }

    @Test
    void replicaThatVanishesWithoutACommandWasTheLastCopy() {
        fleet.lastCopies.checkPeriodically();

        assertThatThrownBy(() -> replaceFiles(Map.of())).hasMessageStartingWith("TheLastCopy");
    }

    @Test
    void hostThatNoRemedyReachesHasNoWayOut() {
        host.stop();

        assertThatThrownBy(() -> fleet.followRemedies(host)).hasMessageStartingWith("AWayOut");
    }

    /** Writes through the host's member. Throws if a check rejects the response. */
    private void write() {
        fleet.passUntil(() -> host.member(GROUP).isPresent());
        fleet.assertSucceeds(traffic.callMember(host, GROUP, FleetTraffic.Access.WRITE));
    }

    /** Restarts the host with other files, without informing the oracle. */
    private void replaceFiles(Map<Path, byte[]> files) {
        host.stop();
        host.machine.disk().wipe();
        host.machine.disk().load(files);
        host.start();
        fleet.passSeconds(3);
    }
}
