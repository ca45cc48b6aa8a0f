package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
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

/**
 * A fleet records which cluster owns each group name. These tests check that the record survives rebuilds, crashes and
 * rolled-back disks, so that no client finds the group empty or outdated.
 *
 * <p>Most tests recover host a while b and c still work. The recovered cluster is then an <i>orphan</i>: the fleet
 * keeps it, but it owns the name only after the operator <i>adopts</i> it.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 */
@Tag("slow")
final class NameRetentionTest {
    private static final long MILLISECOND = FleetSite.SECOND / 1_000;
    private static final int MAX_WAIT_MS = 60_000;

    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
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
            fleet.passSeconds(10);
        }

        fleet.assertSucceeds(a.runtime().discard(GROUP).thenApply(done -> true));

        assertThat(fleet.troubles(a)).contains(Trouble.Kind.GROUP_LOST);
    }

    @Test
    void rebuildAfterAKillKeepsTheLastAdoption() {
        ClusterId original = clusterAt(a);
        fleet.recover(a, b, c);
        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, clusterAt(a)));
        fleet.write(a, 2);
        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, original));
        fleet.write(b, 3);
        fleet.site.hosts().forEach(OperatedHost::stop);
        a.start();
        fleet.passSeconds(5);

        fleet.assertSucceeds(fleet.via(a).rebuildFleet());

        assertThat(fleet.read(a)).isEqualTo("an error");
    }

    @Test
    void rebuildThatACrashInterruptedKeepsTheNames() {
        loseAllReplicas();
        ClusterId former = a.metadataMember().orElseThrow().cluster();
        CompletableFuture<Boolean> interrupted = fleet.via(a).rebuildFleet();
        // Kill the host as soon as it runs the new metadata group, before the rebuild has finished.
        while (a.metadataMember().stream().allMatch(member -> member.cluster().equals(former))) {
            assertThat(interrupted).isNotDone();
            fleet.site.pass(MILLISECOND / 10);
        }
        a.stop();
        fleet.site.await(interrupted);
        a.start();

        fleet.assertSucceeds(fleet.via(a).rebuildFleet());

        assertThat(fleet.troubles(a)).contains(Trouble.Kind.GROUP_LOST).doesNotContain(Trouble.Kind.TRASH);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adoptionThatRestoredDisksLackBecomesAConflict(boolean crashes) {
        fleet.recover(a, b, c);
        List<Disks.Image> images = List.of(fleet.disks.snapshot(b), fleet.disks.snapshot(c));
        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, clusterAt(a)));
        fleet.write(a, 2);
        a.stop();
        images.forEach(image -> fleet.disks.install(image, image.source()));
        b.start();
        c.start();
        fleet.passSeconds(8);

        startAdopter(crashes);
        fleet.passSeconds(30);

        assertConflictKeepsTheWrites();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adoptionThatTheSurvivorMissedBecomesAConflict(boolean crashes) {
        fleet.recover(a, b, c);
        fleet.assertSucceeds(
                fleet.via(a).undrain(a.address())); // a later entry, so that each log has the orphan as committed
        fleet.passSeconds(1);
        b.stop();
        fleet.passSeconds(4);
        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, clusterAt(a)));
        fleet.write(a, 2);
        a.stop();
        c.stop();
        b.start();
        fleet.assertSucceeds(fleet.via(b).rebuildFleet());

        startAdopter(crashes);
        fleet.passSeconds(20);

        assertConflictKeepsTheWrites();
    }

    /**
     * Starts host a, which is the only running host that knows of the adoption.
     *
     * @param crashes whether the host is killed and restarted as soon as it has given up its replica of the metadata
     *     group
     */
    private void startAdopter(boolean crashes) {
        Optional<Path> former = metadataPath();
        a.start();
        if (!crashes) {
            return;
        }
        for (int waitedMs = 0; metadataPath().equals(former); waitedMs++) {
            assertThat(waitedMs).isLessThan(MAX_WAIT_MS);
            fleet.site.pass(MILLISECOND);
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
        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, clusterAt(a)));
        assertThat(fleet.read(a)).isEqualTo("{1, 2}");
    }

    /** Leaves only the first host, with nothing but the metadata. The others do not even refuse connections. */
    private void loseAllReplicas() {
        fleet.addHosts(1);
        fleet.assertSucceeds(fleet.via(a).drain(a.address()));
        fleet.assertSucceeds(fleet.via(a).undrain(a.address()));
        fleet.passSeconds(3);
        List<OperatedHost> lost = fleet.site.hosts(host -> host != a);
        fleet.site.cutOff(lost);
        lost.forEach(OperatedHost::stop);
        fleet.passSeconds(5);
    }

    private static ClusterId clusterAt(OperatedHost host) {
        return StoredReplica.current(host.machine.disk(), GROUP).orElseThrow().cluster();
    }
}
