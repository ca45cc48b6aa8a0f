package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Trouble;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void quorumFromBeforeAMoveStopsWithoutTheMetadataGroup(boolean startsCutOff) {
        ScriptedFleet fleet = new ScriptedFleet(5, 2);
        List<OperatedHost> former = fleet.site.hosts(host -> host.member(GROUP).isPresent());
        List<Disks.Image> images = former.stream().map(fleet.disks::snapshot).toList();
        former.forEach(host -> fleet.run(fleet.via(host).drain(host.address())));
        fleet.write(fleet.holder(), 2);
        fleet.pass(3);
        OperatedHost witness = fleet.site
                .hosts(host -> !former.contains(host) && host.member(GROUP).isEmpty())
                .get(0);
        fleet.site.hosts(host -> host != witness).forEach(OperatedHost::stop);
        images.forEach(image -> fleet.disks.install(image, image.source()));
        BooleanSupplier hasLeader = () ->
                former.stream().flatMap(host -> host.member(GROUP).stream()).anyMatch(Member::isLeader);

        if (startsCutOff) {
            fleet.site.cutOff(former);
            former.forEach(OperatedHost::start);
            fleet.passUntil(hasLeader);
            fleet.site.reconnect(former);
            fleet.pass(10);
        }
        former.forEach(OperatedHost::start);

        for (int step = 0; step < 1_000; step++) {
            fleet.site.pass(Site.SECOND / 100);
            assertThat(hasLeader.getAsBoolean()).isFalse();
        }
        assertThat(fleet.read(former.get(0))).isEqualTo("an error");
    }

    @Test
    void diskFromBeforeTheSecondHostJoinedNeverServes() {
        ScriptedFleet fleet = new ScriptedFleet(1, 1);
        OperatedHost first = fleet.host(0);
        Disks.Image earlier = fleet.disks.snapshot(first);
        fleet.addHosts(2);
        fleet.run(fleet.via(first).ensure(List.of(GROUP), 3));
        fleet.write(first, 2);

        fleet.disks.install(earlier, first);

        fleet.startWithoutServing(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void standaloneDiskFromBeforeItsGroupGrewNeverServes(boolean movesInAFleet) {
        ScriptedFleet fleet = new ScriptedFleet(1, 1);
        OperatedHost first = fleet.site.addHost();
        first.start();
        fleet.site.await(first.runtime().start(GROUP));
        Disks.Image earlier = fleet.disks.snapshot(first);
        for (OperatedHost other : List.of(fleet.site.addHost(), fleet.site.addHost())) {
            other.start();
            fleet.site.await(other.runtime().join(GROUP, List.of(first.address())));
        }
        if (movesInAFleet) {
            fleet.run(fleet.via(first).ensure(List.of("other"), 3));
            fleet.pass(8);
            fleet.site.await(first.member(GROUP).orElseThrow().leaveAsync().thenApply(done -> true));
        }
        fleet.pass(3);

        fleet.disks.install(earlier, first);
        fleet.pass(120); // until the group is idle

        fleet.startWithoutServing(first);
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
