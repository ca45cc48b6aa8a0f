package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.GroupExistsException;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group with one replica is never deleted or created empty because the fleet has lost track of it. */
@Tag("slow")
final class OnlyReplicaTest {
    /** Moves the group off a host, and returns its new host. */
    private static OperatedHost moveOff(ScriptedFleet fleet, OperatedHost host) {
        fleet.run(fleet.via(host).drain(host.address()));
        fleet.run(fleet.via(host).undrain(host.address()));
        fleet.pass(4);
        return fleet.holder();
    }

    @Test
    void groupWithoutASurvivorIsLostAfterARebuildUntilItIsRestored() {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost survivor = fleet.host(0);
        OperatedHost holder = moveOff(fleet, survivor);
        Backups backups = new Backups();
        backups.take(holder, GROUP);
        List<OperatedHost> lost = List.of(fleet.host(1), fleet.host(2));
        lost.forEach(OperatedHost::stop);
        fleet.pass(3);
        fleet.run(fleet.via(survivor).rebuildFleet());
        lost.forEach(host -> fleet.run(fleet.via(survivor).drain(host.address())));

        assertThat(fleet.site.await(fleet.via(survivor).ensure(List.of(GROUP), 1)))
                .isFalse();
        assertThat(fleet.read(survivor)).isEqualTo("an error");
        assertThat(fleet.troubles(survivor)).contains(Trouble.Kind.GROUP_LOST);

        fleet.run(fleet.via(survivor).restore(GROUP, 1, backups.of(GROUP).orElseThrow()));
        fleet.write(survivor, 2);
        fleet.startWithoutServing(holder);
        assertThat(fleet.read(holder)).isEqualTo("{1, 2}");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 3_700})
    void wipedFirstHostReturnsToItsFleetInsteadOfFormingAnother(int downMs) {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost first = fleet.host(0);
        moveOff(fleet, first);
        fleet.disks.wipe(first);
        fleet.site.pass(downMs * 1_000_000L);
        first.start();

        fleet.site.await(fleet.via(first).ensure(List.of(GROUP), 1));

        assertThat(fleet.read(first)).isEqualTo("{1}");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3_700})
    void wipedFirstHostCannotStartAGroupThatItsFleetHas(int downMs) {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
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
        ScriptedFleet fleet = new ScriptedFleet(2, 1);
        OperatedHost voter = fleet.site.hosts(OperatedHost::isController).get(0);
        Disks.Image earlier = fleet.disks.snapshot(voter);
        fleet.run(fleet.via(voter).ensure(List.of("x", "y", "z"), 1));

        fleet.disks.install(earlier, voter);
        voter.start();
        fleet.passUntil(() -> fleet.troubles(voter).contains(Trouble.Kind.HOST_UNKNOWN));
        fleet.passUntil(() -> fleet.troubles(voter).equals(List.of(Trouble.Kind.GROUP_LOST)));

        assertThat(fleet.list(voter).groups())
                .extracting(GroupListing.Group::name)
                .containsExactly(GROUP, "x", "y", "z");
        assertThat(fleet.list(voter).groups())
                .filteredOn(GroupListing.Group::canServe)
                .hasSize(3);
    }

    @Test
    void unrelatedHostAtARemovedHostsAddressLeadsNoClientToTheFleet() {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost retired = fleet.host(2);
        fleet.run(fleet.via(fleet.host(0)).drain(retired.address()));
        fleet.disks.wipe(retired);
        fleet.run(fleet.via(fleet.host(0)).removeHost(retired.address()));
        retired.forgetOtherHosts();
        retired.start();
        fleet.run(fleet.via(retired).ensure(List.of(Site.UNRELATED_GROUP), 1));

        fleet.run(fleet.via(retired).via(Site.addresses(fleet.site.hosts())).ensure(List.of(GROUP), 1));

        assertThat(fleet.read(retired)).isEqualTo("an error");
    }

    @Test
    void backupReplacesAGroupWhoseOnlyReplicaHasFailed() throws IOException {
        ScriptedFleet fleet = new ScriptedFleet(3, 1);
        OperatedHost holder = fleet.holder();
        Backups backups = new Backups();
        backups.take(holder, GROUP);
        holder.stop();
        MemoryDisk disk = holder.machine.disk();
        disk.flip(StoredReplica.current(disk, GROUP).orElseThrow().path().resolve("identity"), 30, 1);
        holder.start();
        fleet.pass(5);

        fleet.run(fleet.via(holder).restore(GROUP, 1, backups.of(GROUP).orElseThrow()));

        assertThat(fleet.read(holder)).isEqualTo("{1}");
    }
}
