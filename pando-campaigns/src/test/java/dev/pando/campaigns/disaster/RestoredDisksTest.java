package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Trouble;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An operator may restore a host's disk from a snapshot that predates a change of a group's members. The restored
 * replicas may then form a quorum of their outdated configuration, and these tests check that they do not keep serving.
 * The last test restores all disks at new addresses.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 */
@Tag("slow")
final class RestoredDisksTest {
    @Test
    void onlyReplicaFromBeforeAMoveNeverServes() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost former = fleet.holder();
        Disks.Image earlier = fleet.disks.snapshot(former);
        fleet.assertSucceeds(fleet.via(former).drain(former.address()));
        fleet.write(fleet.holder(), 2);

        fleet.disks.install(earlier, former);
        fleet.startAndAssertNotServing(former);

        assertThat(fleet.read(former)).isEqualTo("{1, 2}");
    }

    @Test
    void onlyVoterFromBeforeItsGroupGrewStopsWhenItsHostReachesTheFleet() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost first = fleet.holder();
        Disks.Image earlier = fleet.disks.snapshot(first);
        fleet.assertSucceeds(fleet.via(first).ensure(List.of(GROUP), /* replicas= */ 2));
        fleet.write(first, 2);
        fleet.passSeconds(3);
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
    void outdatedOnlyVoterStopsWhenItsHostReachesAHostThatWasStillJoining() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost former = fleet.holder();
        OperatedHost added = fleet.site.addHost();
        added.setJoin(fleet.host(0));
        added.start();
        fleet.passUntil(() -> added.metadataMember().isPresent(), FleetSite.SECOND / 1_000);
        Disks.Image earlier = fleet.disks.snapshot(former);
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(added).ensure(List.of(GROUP), /* replicas= */ 2));
        fleet.write(added, 2);
        fleet.disks.install(earlier, former);
        fleet.site.cutOff(List.of(former));
        former.start();
        fleet.passUntil(() -> former.member(GROUP).isPresent());

        assertThat(added.isController()).isFalse(); // the controller would contact the host by itself
        fleet.site.reconnect(former, added);

        fleet.passUntil(() -> former.member(GROUP).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void quorumFromBeforeAMoveStopsWithoutTheMetadataGroup(boolean startsCutOff) {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 5, /* replicas= */ 2);
        List<OperatedHost> former = fleet.site.hosts(host -> host.member(GROUP).isPresent());
        List<Disks.Image> images = former.stream().map(fleet.disks::snapshot).toList();
        former.forEach(host -> fleet.assertSucceeds(fleet.via(host).drain(host.address())));
        fleet.write(fleet.holder(), 2);
        fleet.passSeconds(3);
        // Only a host without a replica keeps running. It knows of the move, but has no metadata quorum.
        OperatedHost bystander = fleet.site
                .hosts(host -> !former.contains(host) && host.member(GROUP).isEmpty())
                .get(0);
        fleet.site.hosts(host -> host != bystander).forEach(OperatedHost::stop);
        images.forEach(image -> fleet.disks.install(image, image.source()));
        BooleanSupplier hasLeader = () ->
                former.stream().flatMap(host -> host.member(GROUP).stream()).anyMatch(Member::isLeader);

        if (startsCutOff) {
            fleet.site.cutOff(former);
            former.forEach(OperatedHost::start);
            fleet.passUntil(hasLeader);
            fleet.site.reconnect(former);
            fleet.passSeconds(10);
        }
        former.forEach(OperatedHost::start);

        fleet.assertThroughout(() -> assertThat(hasLeader.getAsBoolean()).isFalse());
        assertThat(fleet.read(former.get(0))).isEqualTo("an error");
    }

    @Test
    void diskFromBeforeTheSecondHostJoinedNeverServes() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        OperatedHost first = fleet.host(0);
        Disks.Image earlier = fleet.disks.snapshot(first);
        fleet.addHosts(2);
        fleet.assertSucceeds(fleet.via(first).ensure(List.of(GROUP), /* replicas= */ 3));
        fleet.write(first, 2);

        fleet.disks.install(earlier, first);

        fleet.startAndAssertNotServing(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void standaloneDiskFromBeforeItsGroupGrewNeverServes(boolean movesInAFleet) {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        OperatedHost first = fleet.site.addHost(); // standalone: it does not join the scripted fleet
        first.start();
        fleet.site.await(first.runtime().start(GROUP));
        Disks.Image earlier = fleet.disks.snapshot(first);
        for (OperatedHost other : List.of(fleet.site.addHost(), fleet.site.addHost())) {
            other.start();
            fleet.site.await(other.runtime().join(GROUP, List.of(first.address())));
        }
        if (movesInAFleet) {
            fleet.assertSucceeds(fleet.via(first).ensure(List.of("other"), /* replicas= */ 3));
            fleet.passSeconds(8);
            fleet.site.await(first.member(GROUP).orElseThrow().leaveAsync().thenApply(done -> true));
        }
        fleet.passSeconds(3);

        fleet.disks.install(earlier, first);
        fleet.passSeconds(120); // until the group is idle

        fleet.startAndAssertNotServing(first);
    }

    @Test
    void refusedCopyOfAStandaloneHostStaysRefused() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        OperatedHost original = fleet.site.addHost(); // standalone: it does not join the scripted fleet
        original.start();
        fleet.site.await(original.runtime().start(GROUP));
        for (OperatedHost other : List.of(fleet.site.addHost(), fleet.site.addHost())) {
            other.start();
            fleet.site.await(other.runtime().join(GROUP, List.of(original.address())));
        }
        OperatedHost copy = fleet.site.addHost();
        fleet.disks.install(fleet.disks.snapshot(original), copy);
        copy.start();
        fleet.passSeconds(10);
        copy.stop();
        original.stop();

        copy.start();
        fleet.passSeconds(10);

        assertThat(copy.member(GROUP)).isEmpty();
        assertThat(copy.runtime().groups().toString()).contains("was refused as a duplicate");
    }

    @Test
    void hostsThatAllHaveNewAddressesFindEachOtherThroughTheirPeers() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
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
