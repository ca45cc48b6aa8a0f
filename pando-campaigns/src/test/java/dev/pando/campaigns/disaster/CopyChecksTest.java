package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Shows when {@link ResponseChecks} lets a copy of a host's directory serve without another host's writes. To make a
 * copy misbehave, a test tells the {@link Oracle} that it was taken from a host which its files do not name.
 */
@Tag("slow")
final class CopyChecksTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
    private final OperatedHost first = fleet.host(0);
    private final FleetTraffic traffic = new FleetTraffic(fleet.site, new ResponseChecks(fleet.site, fleet.oracle));
    private final Disks.Image image;

    CopyChecksTest() {
        fleet.oracle.samplePeriodically();
        write(first);
        image = fleet.disks.snapshot(first);
        first.stop();
    }

    @Test
    void twoCopiesOfOneHostMayMissEachOthersWrites() {
        write(startFrom(image));

        write(startFrom(image));
    }

    @Test
    void copyOfACopyThatHadNeverRunMayMissItsWrites() {
        OperatedHost second = fleet.copyOf(first);
        OperatedHost third = fleet.copyOf(second);
        start(second);
        write(second);

        start(third);

        write(third);
    }

    @Test
    void copyOfACopyThatHadServedMustNotMissItsWrites() {
        OperatedHost second = startFrom(image);
        Disks.Image mislabelled = labelAsCopyOf(second);
        write(second);

        OperatedHost third = startFrom(mislabelled);

        assertThatThrownBy(() -> write(third))
                .hasMessageStartingWith("NoSilentLoss")
                .hasMessageEndingWith("the host is a copy of " + second + ", which it could reach");
    }

    @Test
    void copyOfACopyThatHadServedIsFenced() {
        OperatedHost second = startFrom(image);

        fleet.startAndAssertNotServing(fleet.copyOf(second));
    }

    @Test
    void copyMayMissTheWritesOfItsOriginalWhileBothShowTheAlarm() {
        OperatedHost second = startFrom(image);
        start(first);
        write(first);

        write(second);

        assertThat(List.of(first, second)).allMatch(OperatedHost::hasAlarm);
    }

    @Test
    void alarmThatTheOriginalDoesNotShowIsNoExcuse() {
        OperatedHost second = startFrom(image);
        OperatedHost third = startFrom(labelAsCopyOf(second));
        fleet.disconnect(first, second);
        start(first);
        write(second);

        assertThat(fleet.site.hosts(OperatedHost::hasAlarm)).containsExactly(first, third);
        assertThatThrownBy(() -> write(third))
                .hasMessageStartingWith("NoSilentLoss")
                .hasMessageEndingWith(second + ", which it could reach, and which has no alarm");
    }

    /** Returns the first host's files, which the oracle takes for a snapshot of another host. */
    private Disks.Image labelAsCopyOf(OperatedHost source) {
        Disks.Image real = fleet.disks.snapshot(source);
        return new Disks.Image(source, image.files(), real.facts(), real.acknowledged());
    }

    private OperatedHost startFrom(Disks.Image snapshot) {
        OperatedHost host = fleet.site.addHost();
        fleet.disks.install(snapshot, host);
        start(host);
        return host;
    }

    /** Starts a host, and lets its grace period pass. */
    private void start(OperatedHost host) {
        host.start();
        fleet.passSeconds(10);
    }

    /** Writes through the host's member. Throws if a check rejects the response. */
    private void write(OperatedHost host) {
        fleet.assertSucceeds(traffic.callMember(host, GROUP, FleetTraffic.Access.WRITE));
    }
}
