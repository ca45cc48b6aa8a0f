package dev.pando.campaigns.disaster;

import static dev.pando.Trouble.Action.STOP_HOST;
import static dev.pando.Trouble.Kind.NO_METADATA_QUORUM;
import static dev.pando.Trouble.Kind.RECOVERY_CONFLICT;
import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks a fleet whose metadata group has split into two parts, each with a leader and a quorum of its own. */
@Tag("slow")
final class SplitMetadataTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
    private final OperatedHost holder = fleet.holder();
    private final List<OperatedHost> others = fleet.site.hosts(host -> !host.equals(holder));
    private final OperatedHost b = others.get(0);
    private final OperatedHost c = others.get(1);

    /** Makes the holder the only voter of the metadata group. The other hosts are stopped, and still listed. */
    private void rebuildOnHolder() {
        others.forEach(OperatedHost::stop);
        fleet.passSeconds(3);
        fleet.assertSucceeds(fleet.via(holder).rebuildFleetAndGiveUpOld());
        fleet.passSeconds(3);
    }

    private void start(OperatedHost... hosts) {
        List.of(hosts).forEach(OperatedHost::start);
        fleet.passSeconds(8);
    }

    private void assertOneFleetServes(OperatedHost... hosts) {
        assertThat(Stream.of(hosts)
                        .map(host -> host.fleet().flatMap(Fleet::controller).orElseThrow())
                        .distinct())
                .hasSize(1);
        assertThat(Stream.of(hosts).map(fleet::read)).containsOnly("{1}");
        fleet.assertSucceeds(fleet.via(b).ensure(List.of(GROUP), hosts.length));
    }

    @Test
    void rebuildReunitesAMovedHostWithTheHostsThatJoinedItsOriginal() {
        rebuildOnHolder();
        OperatedHost moved = fleet.copyOf(holder);
        fleet.site.cutOff(List.of(moved));
        start(moved, b, c);
        fleet.site.reconnect(List.of(moved));
        fleet.passUntil(moved::hasAlarm);
        assertThat(fleet.troubles(moved)).contains(RECOVERY_CONFLICT).doesNotContain(NO_METADATA_QUORUM);
        fleet.assertFails(fleet.via(moved).rebuildFleet());

        fleet.assertSucceeds(fleet.via(moved).giveUpOld());
        fleet.passSeconds(8);

        assertThat(fleet.troubles(moved)).contains(NO_METADATA_QUORUM);
        fleet.followRemedies(moved);
        assertOneFleetServes(moved, b, c);
    }

    @Test
    void rebuildReunitesARolledBackSoleVoterWithTheOtherHosts() {
        rebuildOnHolder();
        Disks.Image asSoleVoter = fleet.disks.snapshot(holder);
        start(b, c);
        // The other voters replace the holder's member, so they never contact it again.
        holder.stop();
        fleet.assertSucceeds(fleet.via(b).removeHost(holder.address()));
        fleet.passSeconds(15);
        fleet.disks.install(asSoleVoter, holder);
        start(holder);

        assertThat(fleet.troubles(holder)).contains(NO_METADATA_QUORUM);
        fleet.followRemedies(holder);
        assertOneFleetServes(holder, b, c);
    }

    @Test
    void listingNamesTwoMovedCopiesThatDoNotKnowOfEachOther() {
        rebuildOnHolder();
        holder.stop();
        OperatedHost first = fleet.copyOf(holder);
        OperatedHost second = fleet.copyOf(holder);
        start(first, second);

        GroupListing listing =
                fleet.site.await(fleet.viaAll(first, second).list()).orElseThrow();

        assertThat(listing.troubles())
                .filteredOn(trouble -> trouble.kind() == RECOVERY_CONFLICT)
                .flatExtracting(Trouble::remedies)
                .extracting(Trouble.Remedy::action, Trouble.Remedy::host)
                .containsExactlyInAnyOrder(tuple(STOP_HOST, first.address()), tuple(STOP_HOST, second.address()));
    }
}
