package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Makes each check fail, by doing harm without informing the oracle. */
@Tag("slow")
final class FleetChecksTest {
    private final ScriptedFleet fleet = new ScriptedFleet(1, 1);
    private final OperatedHost host = fleet.host(0);
    private final Traffic traffic = new Traffic(fleet.site, new ResponseChecks(fleet.site, fleet.oracle));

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

    private void write() {
        fleet.passUntil(() -> host.member(GROUP).isPresent());
        fleet.run(traffic.callMember(host, GROUP, true));
    }

    private void replaceFiles(Map<Path, byte[]> files) {
        host.stop();
        host.machine.disk().wipe();
        host.machine.disk().load(files);
        host.start();
        fleet.pass(3);
    }
}
