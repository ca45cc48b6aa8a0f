package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves all hosts of one group to new addresses, while the rest of the fleet stays. No option names an address. */
@Tag("slow")
final class MovedHostsTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 5, /* replicas= */ 2);
    private final List<OperatedHost> holders =
            fleet.site.hosts(host -> host.member(GROUP).isPresent());

    @Test
    void votersThatMoveAtOnceFindEachOtherThroughTheFleet() {
        holders.forEach(OperatedHost::stop);
        List<OperatedHost> moved = holders.stream().map(fleet::copyOf).toList();

        moved.forEach(OperatedHost::start);

        assertServesOn(moved);
    }

    @Test
    void voterFromAnOlderCopyFindsAPeerThatHasMovedSince() {
        OperatedHost outdated = fleet.copyOf(holders.get(0));
        holders.get(1).stop();
        OperatedHost moved = fleet.copyOf(holders.get(1));
        moved.start();
        assertServesOn(List.of(holders.get(0), moved));
        List.of(holders.get(0), moved).forEach(OperatedHost::stop);

        List.of(outdated, moved).forEach(OperatedHost::start);

        fleet.passSeconds(10);
        fleet.followRemedies(moved);
        assertServesOn(List.of(outdated, moved));
    }

    private void assertServesOn(List<OperatedHost> hosts) {
        OperatedHost host = hosts.get(0);
        fleet.passUntil(() -> voterAddressesOn(host).containsAll(FleetSite.addresses(hosts)));
        assertThat(fleet.read(host)).contains("1");
    }

    private static List<String> voterAddressesOn(OperatedHost host) {
        return host.member(GROUP).stream()
                .flatMap(member -> member.roster().voters().stream())
                .map(Peer::address)
                .toList();
    }
}
