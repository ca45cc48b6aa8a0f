package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Trouble;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Disks return at other addresses, or from before a change of their group's members. */
@Tag("slow")
final class RestoredDisksTest {
    @Test
    void onlyReplicaFromBeforeAMoveNeverServes() {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost former = fleet.holder();
        Disks.Image earlier = fleet.disks.snapshot(former);
        fleet.run(fleet.via(former).drain(former.address()));
        fleet.write(fleet.holder(), 2);

        fleet.disks.install(earlier, former);
        fleet.startWithoutServing(former);

        assertThat(fleet.read(former)).isEqualTo("{1, 2}");
    }

    @Test
    void onlyVoterFromBeforeItsGroupGrewStopsWhenItsHostReachesTheFleet() {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost first = fleet.holder();
        Disks.Image earlier = fleet.disks.snapshot(first);
        fleet.run(fleet.via(first).ensure(List.of(GROUP), 2));
        fleet.write(first, 2);
        fleet.pass(3);
        fleet.disks.install(earlier, first);
        fleet.holder().member(GROUP).orElseThrow().stopAsync(null);
        fleet.site.cutOff(List.of(first));
        first.start();
        fleet.passUntil(() -> first.member(GROUP).isPresent());

        fleet.site.reconnect(List.of(first));

        fleet.passUntil(() -> first.member(GROUP).isEmpty());
        assertThat(fleet.troubles(first)).contains(Trouble.Kind.REPLICA_FAILED);
    }

    @Test
    void hostsThatAllHaveNewAddressesFindEachOtherThroughTheirPeers() {
        ScriptedFleet fleet = new ScriptedFleet(3, 3);
        fleet.site.hosts().forEach(OperatedHost::stop);
        List<OperatedHost> moved = List.of(fleet.site.addHost(), fleet.site.addHost(), fleet.site.addHost());
        for (int i = 0; i < moved.size(); i++) {
            fleet.disks.install(fleet.disks.snapshot(fleet.host(i)), moved.get(i));
            moved.get(i).setPeers(moved);
        }

        moved.forEach(OperatedHost::start);

        fleet.passUntil(() -> fleet.troubles(moved.get(0)).isEmpty());
        assertThat(moved).map(fleet::read).containsOnly("{1}");
    }
}
