package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.GroupExistsException;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A fleet can lose track of a group that has only one replica, for example when a disk is wiped or the fleet's metadata
 * is rolled back. These tests check that the fleet then neither deletes the group nor creates it again, empty.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 */
@Tag("slow")
final class OnlyReplicaTest {
    /** Several election timeouts, and no multiple of the 500 ms at which a fleet dials a lost host. */
    private static final int LONG_DOWN_MS = 3_700;

    /** Moves the group off a host, and returns its new host. */
    private static OperatedHost moveOff(ScriptedFleet fleet, OperatedHost host) {
        fleet.assertSucceeds(fleet.via(host).drain(host.address()));
        fleet.assertSucceeds(fleet.via(host).undrain(host.address()));
        fleet.passSeconds(4);
        return fleet.holder();
    }

    @Test
    void groupWithoutASurvivorIsLostAfterARebuildUntilItIsRestored() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost survivor = fleet.host(0);
        OperatedHost holder = moveOff(fleet, survivor);
        Backups backups = new Backups();
        backups.take(holder, GROUP);
        List<OperatedHost> lost = List.of(fleet.host(1), fleet.host(2));
        lost.forEach(OperatedHost::stop);
        fleet.passSeconds(3);
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        lost.forEach(host -> fleet.assertSucceeds(fleet.via(survivor).drain(host.address())));

        boolean isCreatedAgain = fleet.site.await(fleet.via(survivor).ensure(List.of(GROUP), /* replicas= */ 1));
        assertThat(isCreatedAgain).isFalse();
        assertThat(fleet.read(survivor)).isEqualTo("an error");
        assertThat(fleet.troubles(survivor)).contains(Trouble.Kind.GROUP_LOST);

        fleet.assertSucceeds(fleet.via(survivor)
                .restore(GROUP, /* replicas= */ 1, backups.of(GROUP).orElseThrow()));
        fleet.write(survivor, 2);
        fleet.startAndAssertNotServing(holder);
        assertThat(fleet.read(holder)).isEqualTo("{1, 2}");
    }

    /** The first host has no other host in its options, so after a wipe its fleet has to find it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 300, LONG_DOWN_MS})
    void wipedFirstHostReturnsToItsFleetInsteadOfFormingAnother(int downMs) {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost first = fleet.host(0);
        moveOff(fleet, first);
        fleet.disks.wipe(first);
        fleet.site.pass(downMs * 1_000_000L);
        first.start();

        fleet.site.await(fleet.via(first).ensure(List.of(GROUP), /* replicas= */ 1));

        assertThat(fleet.read(first)).isEqualTo("{1}");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LONG_DOWN_MS})
    void wipedFirstHostCannotStartAGroupThatItsFleetHas(int downMs) {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost first = fleet.host(0);
        moveOff(fleet, first);
        fleet.disks.wipe(first);
        fleet.site.pass(downMs * 1_000_000L);
        first.start();

        CompletableFuture<?> started = first.runtime().start(GROUP);
        fleet.passUntil(started::isDone);

        assertThatThrownBy(started::join).hasCauseInstanceOf(GroupExistsException.class);
        assertThat(fleet.read(first)).isEqualTo("{1}");
    }

    @Test
    void metadataThatWentBackInTimeImportsTheGroupsThatItHasForgotten() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 2, /* replicas= */ 1);
        OperatedHost voter = fleet.site.hosts(OperatedHost::isController).get(0);
        Disks.Image earlier = fleet.disks.snapshot(voter);
        fleet.assertSucceeds(fleet.via(voter).ensure(List.of("x", "y", "z"), /* replicas= */ 1));

        fleet.disks.install(earlier, voter);
        voter.start();
        fleet.passUntil(() -> fleet.troubles(voter).contains(Trouble.Kind.HOST_UNKNOWN));
        fleet.passUntil(() -> fleet.troubles(voter).equals(List.of(Trouble.Kind.GROUP_LOST)));

        assertThat(fleet.list(voter).groups())
                .extracting(GroupListing.Group::name)
                .containsExactly(GROUP, "x", "y", "z");
        assertThat(fleet.list(voter).groups())
                .filteredOn(GroupListing.Group::canServe)
                .hasSize(3); // the rollback has erased the only replica of one new group
    }

    @Test
    void unrelatedHostAtARemovedHostsAddressLeadsNoClientToTheFleet() {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost retired = fleet.host(2);
        fleet.assertSucceeds(fleet.via(fleet.host(0)).drain(retired.address()));
        fleet.disks.wipe(retired);
        fleet.assertSucceeds(fleet.via(fleet.host(0)).removeHost(retired.address()));
        retired.forgetOtherHosts();
        retired.start();
        fleet.assertSucceeds(fleet.via(retired).ensure(List.of(FleetSite.UNRELATED_GROUP), /* replicas= */ 1));

        fleet.assertSucceeds(fleet.via(retired)
                .via(FleetSite.addresses(fleet.site.hosts()))
                .ensure(List.of(GROUP), /* replicas= */ 1));

        assertThat(fleet.read(retired)).isEqualTo("an error");
    }

    @Test
    void backupReplacesAGroupWhoseOnlyReplicaHasFailed() throws IOException {
        ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
        OperatedHost holder = fleet.holder();
        Backups backups = new Backups();
        backups.take(holder, GROUP);
        holder.stop();
        MemoryDisk disk = holder.machine.disk();
        Path identityFile =
                StoredReplica.current(disk, GROUP).orElseThrow().path().resolve("identity");
        int corruptOffset = 30;
        disk.flip(identityFile, corruptOffset, 1); // the replica cannot start with this flipped bit
        holder.start();
        fleet.passSeconds(5);

        fleet.assertSucceeds(fleet.via(holder)
                .restore(GROUP, /* replicas= */ 1, backups.of(GROUP).orElseThrow()));

        assertThat(fleet.read(holder)).isEqualTo("{1}");
    }
}
