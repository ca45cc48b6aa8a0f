package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.argument.GroupNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fleet keeps its record of a name's owner, so that no client finds the group empty or outdated. */
@Tag("slow")
final class NameRetentionTest {
    private final ScriptedFleet fleet = new ScriptedFleet(3, 3);
    private final OperatedHost a = fleet.host(0);
    private final OperatedHost b = fleet.host(1);
    private final OperatedHost c = fleet.host(2);

    @Test
    void discardingAnOrphanLeavesTheNameWithItsLostOwner() {
        fleet.addHosts(2);
        fleet.recover(a, b, c);
        for (OperatedHost host : List.of(b, c)) {
            fleet.disks.wipe(host);
            host.start();
            fleet.pass(10);
        }

        fleet.run(a.runtime().discard(GROUP).thenApply(done -> true));

        assertThat(fleet.troubles(a)).contains(Trouble.Kind.GROUP_LOST);
    }

    @Test
    void rebuildAfterAKillKeepsTheLastAdoption() {
        ClusterId original = clusterAt(a);
        fleet.recover(a, b, c);
        fleet.run(fleet.via(a).adopt(GROUP, clusterAt(a)));
        fleet.write(a, 2);
        fleet.run(fleet.via(a).adopt(GROUP, original));
        fleet.write(b, 3);
        fleet.site.hosts().forEach(OperatedHost::stop);
        a.start();
        fleet.pass(5);

        fleet.run(fleet.via(a).rebuildFleet());

        assertThat(fleet.read(a)).isEqualTo("an error");
    }

    @Test
    void rebuildThatACrashInterruptedKeepsTheNames() {
        loseAllReplicas();
        ClusterId former = a.metadataMember().orElseThrow().cluster();
        CompletableFuture<Boolean> interrupted = fleet.via(a).rebuildFleet();
        while (a.metadataMember().stream().allMatch(member -> member.cluster().equals(former))) {
            assertThat(interrupted).isNotDone();
            fleet.site.pass(Site.SECOND / 10_000);
        }
        a.stop();
        fleet.site.await(interrupted);
        a.start();

        fleet.run(fleet.via(a).rebuildFleet());

        assertThat(fleet.troubles(a)).contains(Trouble.Kind.GROUP_LOST).doesNotContain(Trouble.Kind.TRASH);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adoptionThatRestoredDisksLackBecomesAConflict(boolean crashes) {
        fleet.recover(a, b, c);
        List<Disks.Image> images = List.of(fleet.disks.snapshot(b), fleet.disks.snapshot(c));
        fleet.run(fleet.via(a).adopt(GROUP, clusterAt(a)));
        fleet.write(a, 2);
        a.stop();
        images.forEach(image -> fleet.disks.install(image, image.source()));
        b.start();
        c.start();
        fleet.pass(8);

        startAdopter(crashes);
        fleet.pass(30);

        assertConflictKeepsTheWrites();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adoptionThatTheSurvivorMissedBecomesAConflict(boolean crashes) {
        fleet.recover(a, b, c);
        fleet.run(fleet.via(a).undrain(a.address())); // a later entry, so that each log has the orphan as committed
        fleet.pass(1);
        b.stop();
        fleet.pass(4);
        fleet.run(fleet.via(a).adopt(GROUP, clusterAt(a)));
        fleet.write(a, 2);
        a.stop();
        c.stop();
        b.start();
        fleet.run(fleet.via(b).rebuildFleet());

        startAdopter(crashes);
        fleet.pass(20);

        assertConflictKeepsTheWrites();
    }

    /** @param crashes whether the host is killed as soon as it has given up its replica of the metadata group */
    private void startAdopter(boolean crashes) {
        Optional<Path> former = metadataPath();
        a.start();
        if (!crashes) {
            return;
        }
        for (int step = 0; metadataPath().equals(former); step++) {
            assertThat(step).isLessThan(60_000);
            fleet.site.pass(Site.SECOND / 1_000);
        }
        a.stop();
        a.start();
    }

    private Optional<Path> metadataPath() {
        return StoredReplica.current(a.machine.disk(), GroupNames.METADATA).map(StoredReplica::path);
    }

    private void assertConflictKeepsTheWrites() {
        assertThat(fleet.read(a)).as("%s", fleet.list(a).troubles()).isEqualTo("an error");
        assertThat(fleet.troubles(a)).contains(Trouble.Kind.GROUP_CONFLICT);
        fleet.run(fleet.via(a).adopt(GROUP, clusterAt(a)));
        assertThat(fleet.read(a)).isEqualTo("{1, 2}");
    }

    /** Leaves only the first host, with nothing but the metadata. The others do not even refuse connections. */
    private void loseAllReplicas() {
        fleet.addHosts(1);
        fleet.run(fleet.via(a).drain(a.address()));
        fleet.run(fleet.via(a).undrain(a.address()));
        fleet.pass(3);
        List<OperatedHost> lost = fleet.site.hosts(host -> host != a);
        fleet.site.cutOff(lost);
        lost.forEach(OperatedHost::stop);
        fleet.pass(5);
    }

    private static ClusterId clusterAt(OperatedHost host) {
        return StoredReplica.current(host.machine.disk(), GROUP).orElseThrow().cluster();
    }
}
