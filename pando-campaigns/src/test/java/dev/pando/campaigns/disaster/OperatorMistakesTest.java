package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Regression tests for failures that simulated runs with a random operator have found, each reduced to its shortest
 * form. The operator either starts a <i>copy</i> of a host's disk beside the <i>original</i> host, or rolls disks back
 * so that the fleet's metadata forgets decisions.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 */
@Tag("slow")
final class OperatorMistakesTest {
    @Test
    void copyOfTheOnlyMetadataVoterRaisesTheAlarmOnceItReachesItsOriginal() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        OperatedHost copy = fleet.copyOf(fleet.host(0));
        fleet.site.cutOff(List.of(copy));
        copy.start();
        fleet.passSeconds(8);
        fleet.write(copy, 2);

        fleet.site.reconnect(List.of(copy));
        fleet.passSeconds(5);

        assertThat(List.of(fleet.read(fleet.host(0)), fleet.read(copy))).containsExactly("{1}", "{1, 2}");
        assertThat(fleet.troubles(fleet.host(0))).containsExactly(Trouble.Kind.RECOVERY_CONFLICT);
        assertThat(fleet.troubles(copy)).containsExactly(Trouble.Kind.RECOVERY_CONFLICT);
    }

    @Test
    void rebuiltCopyRaisesTheAlarmBesideAnOriginalThatWasRebuiltToo() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost original = fleet.holder();
        fleet.site.hosts(host -> host != original).forEach(OperatedHost::stop);
        OperatedHost copy = fleet.copyOf(original);
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(original).rebuildFleet());
        original.stop();
        copy.start();
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(copy).rebuildFleet());

        copy.stop();
        original.start();
        fleet.passSeconds(3);

        copy.start();
        fleet.passSeconds(5);

        assertThat(fleet.troubles(copy)).contains(Trouble.Kind.RECOVERY_CONFLICT);
        assertThat(fleet.failureOfRead(original, copy)).contains(original.address(), copy.address());
        assertThat(original.member(GROUP)).isPresent();
    }

    @Test
    void rebuildFailsIfOnlyItsHostReachesAHostWithAQuorum() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
        OperatedHost follower = fleet.host(1);
        OperatedHost copy = fleet.copyOf(fleet.host(2));
        Optional<ClusterId> before = follower.fleet().flatMap(Fleet::id);
        // The copy reaches only the follower, and the command reaches only the copy.
        fleet.disconnect(copy, fleet.host(0));
        fleet.disconnect(copy, fleet.host(2));
        copy.start();

        fleet.site.await(fleet.via(copy).rebuildFleetOutOfReach(copy));
        fleet.passSeconds(10);

        assertThat(follower.fleet().flatMap(Fleet::id)).isEqualTo(before);
    }

    @Test
    void adoptionOverrulesWhatHostsLearnedBeforeTheMetadataWentBack() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
        OperatedHost survivor = fleet.host(0);
        List<OperatedHost> others = List.of(fleet.host(1), fleet.host(2));
        ClusterId old = fleet.write(survivor, 2);
        List<Disks.Image> images = others.stream().map(fleet.disks::snapshot).toList();
        fleet.recover(survivor, fleet.host(1), fleet.host(2));
        ClusterId recovered = StoredReplica.current(survivor.machine.disk(), GROUP)
                .orElseThrow()
                .cluster();
        fleet.assertSucceeds(fleet.via(survivor).adopt(GROUP, recovered));
        // Raise the survivor's metadata index far above the index in the images.
        int fillerCommands = 40;
        for (int i = 0; i < fillerCommands; i++) {
            fleet.assertSucceeds(fleet.via(survivor).undrain(survivor.address()));
        }

        images.forEach(image -> fleet.disks.install(image, image.source()));
        fleet.passSeconds(3);
        others.forEach(OperatedHost::start);
        fleet.site.pass(FleetSite.SECOND / 5); // a brief contact, in which the others can learn of the adoption
        survivor.stop();
        fleet.passSeconds(10);
        fleet.assertSucceeds(fleet.via(fleet.host(1)).adopt(GROUP, old));

        assertThat(fleet.read(fleet.host(1))).isEqualTo("{1, 2}");
    }

    @Test
    void hostRejoinsMetadataThatWentBackToBeforeItsMemberJoined() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        fleet.addHosts(1);
        OperatedHost voter = fleet.host(0);
        Disks.Image before = fleet.disks.snapshot(voter);
        fleet.disks.wipe(fleet.host(1));
        fleet.host(1).start();
        fleet.passSeconds(8);

        fleet.disks.install(before, voter);
        voter.start();
        fleet.passSeconds(25);

        fleet.assertSucceeds(fleet.via(fleet.host(1)).ensure(List.of(GROUP), /* replicas= */ 2));
    }

    @Test
    void hostReplacesAFailedMetadataMemberThatTheMetadataHasForgotten() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        OperatedHost voter = fleet.host(0);
        Disks.Image before = fleet.disks.snapshot(voter);
        fleet.addHosts(1);
        OperatedHost added = fleet.host(1);
        Disks.Image image = fleet.disks.snapshot(added);
        Map<Path, byte[]> withoutLog = new TreeMap<>(image.files());
        withoutLog.keySet().removeIf(file -> file.toString().matches(".*_fleet.*[.]log"));
        assertThat(withoutLog).hasSizeLessThan(image.files().size());

        fleet.disks.install(new Disks.Image(added, withoutLog, image.facts(), image.acknowledged()), added);
        fleet.disks.install(before, voter);
        voter.start();
        fleet.passSeconds(3);
        added.start();
        fleet.passSeconds(25);

        assertThat(added.metadataMember()).isPresent();
        assertThat(fleet.troubles(added)).isEmpty();
    }

    @Test
    void rebuildKeepsTheNamesOfAMetadataReplicaThatFailedBeforeARestart() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        fleet.addHosts(1);
        OperatedHost voter = fleet.host(0);
        OperatedHost survivor = fleet.host(1);
        Disks.Image before = fleet.disks.snapshot(voter);
        fleet.assertSucceeds(fleet.via(voter).undrain(voter.address()));
        fleet.passSeconds(2);
        fleet.disks.install(before, voter);
        voter.start();
        fleet.passUntil(() -> survivor.metadataMember().isEmpty(), FleetSite.SECOND / 1_000);
        voter.stop();
        fleet.passSeconds(2);

        survivor.stop();
        survivor.start();
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        fleet.passSeconds(2);

        assertThat(fleet.list(survivor).groups())
                .extracting(group -> group.name())
                .containsExactly(GROUP);
    }

    @Test
    void copyThatHasEnrolledItselfStillLooksForItsOriginalAfterARestart() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 1, /* replicas= */ 1);
        OperatedHost copy = fleet.copyOf(fleet.host(0));
        fleet.host(0).stop();
        copy.start();
        fleet.write(copy, 2);
        fleet.passSeconds(3);
        copy.stop();
        fleet.host(0).start();
        fleet.passSeconds(3);

        copy.start();
        fleet.passSeconds(3);

        assertThat(fleet.troubles(copy)).containsExactly(Trouble.Kind.RECOVERY_CONFLICT);
    }
}
