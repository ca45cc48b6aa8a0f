package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An operator rehearses a rebuild on a <i>copy</i> of a host's disk and declares nothing. The copy then meets the real
 * fleet while that is in trouble itself, so that the <i>original</i> host has no quorum or is not the first to notice.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 */
@Tag("slow")
final class RehearsalTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 5, /* replicas= */ 1);
    private final OperatedHost original = fleet.holder();
    private final List<OperatedHost> others = fleet.site.hosts(host -> host != original);
    private final ClusterId realFleet = fleetOf(original);
    private final OperatedHost copy = fleet.copyOf(original);

    @Test
    void copyDoesNotServeSilentlyBesideAnOriginalWithoutAMetadataQuorum() {
        others.forEach(OperatedHost::stop);
        fleet.site.cutOff(List.of(copy));
        rebuildOnCopy();
        fleet.write(original, 2);

        fleet.site.reconnect(List.of(copy));
        fleet.passSeconds(5);

        assertCopyIsStoppedOrHasAlarm();
        assertThat(fleet.read(original)).isEqualTo("{1, 2}");
    }

    @Test
    void hostThatTheCopyCountedAsASurvivorStaysInTheWorkingFleet() {
        OperatedHost bystander = others.get(0);
        // While the copy rebuilds, it reaches only one host, which has no quorum at that time.
        fleet.site.cutOff(List.of(bystander));
        fleet.site.cutOff(List.of(copy));
        fleet.passSeconds(3);
        fleet.connect(copy, bystander);
        copy.start();
        fleet.via(copy).rebuildFleetOutOfReach(copy);
        fleet.passUntil(() -> !fleetOf(copy).equals(realFleet), FleetSite.SECOND / 1_000);
        fleet.disconnect(copy, bystander);
        bystander.stop();
        fleet.site.reconnect(List.of(bystander));

        bystander.start();
        fleet.passSeconds(15);

        assertThat(List.of(fleetOf(original), fleetOf(bystander))).containsOnly(realFleet);
    }

    private void rebuildOnCopy() {
        copy.start();
        fleet.site.await(fleet.via(copy).rebuildFleetOutOfReach(copy));
        fleet.passUntil(() -> !fleetOf(copy).equals(realFleet));
    }

    private void assertCopyIsStoppedOrHasAlarm() {
        assertThat(copy.member(GROUP).isEmpty() || copy.hasAlarm()).isTrue();
    }

    private static ClusterId fleetOf(OperatedHost host) {
        return host.fleet().flatMap(Fleet::id).orElseThrow();
    }
}
