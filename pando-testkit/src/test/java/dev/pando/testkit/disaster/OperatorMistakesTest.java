package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shortest forms of the failures that seeds with an operator have shown. */
@Tag("slow")
final class OperatorMistakesTest {
    @Test
    void copyOfTheOnlyMetadataVoterStopsOnceItReachesItsOriginal() {
        ScriptedFleet fleet = new ScriptedFleet(1, 1);
        OperatedHost copy = fleet.copyOf(fleet.host(0));
        fleet.site.cutOff(List.of(copy));
        copy.start();
        fleet.pass(8);
        fleet.write(copy, 2);

        fleet.site.reconnect(List.of(copy));
        fleet.pass(5);

        assertThat(fleet.host(0).member(GROUP)).isPresent();
        assertThat(copy.member(GROUP)).isEmpty();
    }

    @Test
    void rebuiltCopyDoesNotServeBesideAnOriginalThatWasRebuiltToo() {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost original = fleet.holder();
        fleet.site.hosts(host -> host != original).forEach(OperatedHost::stop);
        OperatedHost copy = fleet.copyOf(original);
        fleet.pass(5);
        fleet.run(fleet.via(original).rebuildFleet());
        original.stop();
        copy.start();
        fleet.pass(5);
        fleet.run(fleet.via(copy).rebuildFleet());

        copy.stop();
        original.start();
        fleet.pass(3);

        fleet.startWithoutServing(copy);
        assertThat(original.member(GROUP)).isPresent();
    }

    @Test
    void rebuildFailsIfOnlyItsHostReachesAHostWithAQuorum() {
        ScriptedFleet fleet = new ScriptedFleet(3, 3);
        OperatedHost follower = fleet.host(1);
        OperatedHost copy = fleet.copyOf(fleet.host(2));
        Optional<ClusterId> before = follower.fleet().flatMap(Fleet::id);
        fleet.site
                .world
                .network()
                .cutBoth(copy.machine.host(), fleet.host(0).machine.host());
        fleet.site
                .world
                .network()
                .cutBoth(copy.machine.host(), fleet.host(2).machine.host());
        copy.start();

        fleet.site.await(fleet.via(copy).rebuildFleetOutOfReach(copy));
        fleet.pass(10);

        assertThat(follower.fleet().flatMap(Fleet::id)).isEqualTo(before);
    }

    @Test
    void adoptionOverrulesWhatHostsLearnedBeforeTheMetadataWentBack() {
        ScriptedFleet fleet = new ScriptedFleet(3, 3);
        OperatedHost survivor = fleet.host(0);
        List<OperatedHost> others = List.of(fleet.host(1), fleet.host(2));
        ClusterId old = fleet.write(survivor, 2);
        List<Disks.Image> images = others.stream().map(fleet.disks::snapshot).toList();
        fleet.recover(survivor, fleet.host(1), fleet.host(2));
        ClusterId recovered = StoredReplica.current(survivor.machine.disk(), GROUP)
                .orElseThrow()
                .cluster();
        fleet.run(fleet.via(survivor).adopt(GROUP, recovered));
        for (int i = 0; i < 40; i++) { // raises the metadata's index
            fleet.run(fleet.via(survivor).undrain(survivor.address()));
        }

        images.forEach(image -> fleet.disks.install(image, image.source()));
        fleet.pass(3);
        others.forEach(OperatedHost::start);
        fleet.site.pass(Site.SECOND / 5);
        survivor.stop();
        fleet.pass(10);
        fleet.run(fleet.via(fleet.host(1)).adopt(GROUP, old));

        assertThat(fleet.read(fleet.host(1))).isEqualTo("{1, 2}");
    }

    @Test
    void hostRejoinsMetadataThatWentBackToBeforeItsMemberJoined() {
        ScriptedFleet fleet = new ScriptedFleet(1, 1);
        fleet.addHosts(1);
        OperatedHost voter = fleet.host(0);
        Disks.Image before = fleet.disks.snapshot(voter);
        fleet.disks.wipe(fleet.host(1));
        fleet.host(1).start();
        fleet.pass(8);

        fleet.disks.install(before, voter);
        voter.start();
        fleet.pass(25);

        fleet.run(fleet.via(fleet.host(1)).ensure(List.of(GROUP), 2));
    }

    @Test
    void copyThatHasEnrolledItselfStillLooksForItsOriginalAfterARestart() {
        ScriptedFleet fleet = new ScriptedFleet(1, 1);
        OperatedHost copy = fleet.copyOf(fleet.host(0));
        fleet.host(0).stop();
        copy.start();
        fleet.write(copy, 2);
        fleet.pass(3);
        copy.stop();
        fleet.host(0).start();
        fleet.pass(3);

        fleet.startWithoutServing(copy);
    }
}
