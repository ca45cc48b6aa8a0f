package dev.pando.campaigns.disaster;

import static dev.pando.Trouble.Kind.FLEET_IS_COPY;
import static dev.pando.Trouble.Kind.HOST_FENCED;
import static dev.pando.Trouble.Kind.RECOVERY_CONFLICT;
import static dev.pando.Trouble.Kind.REPLICA_FAILED;
import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.Trouble;
import dev.pando.Trouble.Action;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.MetadataMachine;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what happens when the old hosts return after their data was moved to, or recovered on, new hosts. The data
 * then exists on two <i>sides</i>. The host whose disk was copied is the <i>original</i> of the copy. The package
 * comment defines fleet, recovery and rebuild.
 *
 * <p>The operator can <i>declare</i> that the old hosts are <i>given up</i> ({@code give-up-old}), so that they must
 * stop serving, or that the copy is an independent <i>clone</i>. Without a declaration, both sides may serve, and they
 * then raise the <i>alarm</i> {@code RECOVERY_CONFLICT}. A <i>fenced</i> host runs no replica of the group.
 *
 * <p>A {@link ScriptedFleet} begins with the hosts a, b and c, and one group, a set of numbers that contains 1.
 * {@code write(host, 2)} adds 2 through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 * {@code via(host)} sends an operator's command to a running host, and {@code disks} changes a data directory directly.
 */
@Tag("slow")
final class OldAndNewSideTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost a = fleet.host(0);
    private final OperatedHost b = fleet.host(1);
    private final OperatedHost c = fleet.host(2);

    private static void stop(OperatedHost... hosts) {
        List.of(hosts).forEach(OperatedHost::stop);
    }

    private void start(OperatedHost... hosts) {
        List.of(hosts).forEach(OperatedHost::start);
        fleet.passSeconds(8);
    }

    private static boolean isFenced(OperatedHost host) {
        return host.runtime().status().recovery().isFenced();
    }

    private static ClusterId fleetOf(OperatedHost host) {
        return host.fleet().flatMap(Fleet::id).orElseThrow();
    }

    private void assertBothServeWithAlarm(OperatedHost old, String oldData, OperatedHost fresh, String newData) {
        assertThat(List.of(fleet.read(old), fleet.read(fresh))).containsExactly(oldData, newData);
        assertThat(List.of(old, fresh)).allMatch(OperatedHost::hasAlarm);
        assertThat(fleet.troubles(old)).contains(RECOVERY_CONFLICT).doesNotContain(HOST_FENCED, FLEET_IS_COPY);
        assertThat(fleet.troubles(fresh)).contains(RECOVERY_CONFLICT).doesNotContain(HOST_FENCED, FLEET_IS_COPY);
        assertThat(fleet.failureOfRead(old, fresh)).contains(old.address(), fresh.address(), "give-up-old");
    }

    private void assertOnlyOneSideServes(OperatedHost serving, String data, OperatedHost... stopped) {
        fleet.passSeconds(8);
        assertThat(stopped).noneMatch(host -> host.member(GROUP).isPresent());
        assertThat(stopped).noneMatch(OperatedHost::hasAlarm);
        assertThat(fleet.read(serving)).isEqualTo(data);
        assertThat(fleet.troubles(serving)).doesNotContain(RECOVERY_CONFLICT);
    }

    // One moved host

    @Test
    void originalOfAMovedHostStopsWhenItReturnsToTheSameFleet() {
        stop(a);
        OperatedHost moved = fleet.copyOf(a);
        start(moved);
        fleet.write(moved, 2);

        fleet.startAndAssertNotServing(a);

        assertThat(isFenced(a)).isTrue();
        assertThat(fleet.troubles(moved)).isEmpty();
        assertThat(moved.member(GROUP)).isPresent();
    }

    @Test
    void movedHostThatGivesUpItsOriginalStopsItBeforeItServes() {
        stop(a);
        OperatedHost moved = fleet.copyOf(a);
        fleet.disks.giveUpOld(moved);
        start(a);

        moved.start();
        fleet.assertThroughout(() -> assertThat(Stream.of(a, moved).flatMap(host -> host.member(GROUP).stream()))
                .hasSizeLessThan(2));

        assertOnlyOneSideServes(moved, "{1}", a);
        assertThat(isFenced(moved)).isFalse();
        // The original has acknowledged entries since the copy was taken, so Raft refuses the copy's replica.
        assertThat(fleet.troubles(moved)).contains(REPLICA_FAILED);
        fleet.followRemedies(moved);
    }

    @Test
    void declarationDoesNotCoverALaterCopyOfTheDirectory() {
        fleet.disks.giveUpOld(a);
        start(a);
        OperatedHost duplicate = fleet.copyOf(a);
        fleet.startAndAssertNotServing(duplicate);
        stop(duplicate);

        OperatedHost rehearsal = rebuildOnCopy(/* givesUpOld= */ false);
        start(a, b, c);

        assertBothServeWithAlarm(b, "{1}", rehearsal, "{1, 2}");
    }

    // A whole fleet that has moved

    /** Moves all hosts, and writes 2 on the new ones. */
    private OperatedHost[] moveFleet(boolean givesUpOld) {
        stop(a, b, c);
        OperatedHost[] moved = Stream.of(a, b, c).map(fleet::copyOf).toArray(OperatedHost[]::new);
        for (OperatedHost host : moved) {
            host.setPeers(List.of(moved));
            if (givesUpOld) {
                fleet.disks.giveUpOld(host);
            }
        }
        start(moved);
        fleet.passSeconds(15);
        fleet.write(moved[0], 2);
        return moved;
    }

    @Test
    void movedFleetAndItsOldHostsRaiseTheAlarmWhileBothRun() {
        OperatedHost[] moved = moveFleet(/* givesUpOld= */ false);

        start(a, b, c);
        stop(a, moved[1]);
        start(a, moved[1]);

        assertBothServeWithAlarm(a, "{1}", moved[1], "{1, 2}");
        fleet.assertFails(fleet.viaAll(a, moved[1]).giveUpOld());
        fleet.assertFails(fleet.viaAll(a, moved[1]).ensure(List.of("other"), /* replicas= */ 1));

        stop(a, b, c);
        fleet.passSeconds(6);
        assertThat(fleet.troubles(moved[0])).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"before the move", "before the return", "after the return"})
    void givenUpHostsOfAMovedFleetStopAlthoughTheyHaveAQuorum(String when) {
        OperatedHost[] moved = moveFleet(when.equals("before the move"));
        if (when.equals("before the return")) {
            fleet.assertSucceeds(fleet.via(moved[0]).giveUpOld());
        }
        fleet.site.cutOff(List.of(a, b, c));
        start(a, b, c);
        fleet.write(a, 3);
        fleet.site.reconnect(List.of(a, b, c));
        if (when.equals("after the return")) {
            fleet.passUntil(a::hasAlarm);
            fleet.assertSucceeds(fleet.via(moved[0]).giveUpOld());
        }

        assertOnlyOneSideServes(moved[2], "{1, 2}", a, b, c);
        assertThat(fleet.troubles(moved[0])).isEmpty();
    }

    @Test
    void givenUpHostsStopAlthoughEmptyHostsHadTheirAddressesFirst() {
        OperatedHost[] moved = moveFleet(/* givesUpOld= */ true);
        List<Disks.Image> images = Stream.of(a, b, c).map(fleet.disks::snapshot).toList();
        for (OperatedHost host : List.of(a, b, c)) {
            fleet.disks.wipe(host);
            host.forgetOtherHosts();
        }
        start(a, b, c);

        images.forEach(image -> fleet.disks.install(image, image.source()));
        start(a, b, c);

        assertOnlyOneSideServes(moved[0], "{1, 2}", a, b, c);
        assertThat(fleet.troubles(moved[0])).isEmpty();
    }

    @Test
    void operatorCanKeepTheOldHostsOfAMovedFleet() {
        OperatedHost[] moved = moveFleet(/* givesUpOld= */ false);
        start(a, b, c);

        fleet.assertSucceeds(fleet.via(b).giveUpOld());

        assertOnlyOneSideServes(a, "{1}", moved);
    }

    /** The host that stays behind is a member on both sides. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fleetThatHasMovedWithoutOneHostContinuesWhenAllOldHostsReturn(boolean givesUpOld) {
        stop(a, b, c);
        OperatedHost[] moved = {fleet.copyOf(a), fleet.copyOf(b)};
        for (OperatedHost host : moved) {
            host.setPeers(List.of(moved));
            if (givesUpOld) {
                fleet.disks.giveUpOld(host);
            }
        }
        start(moved);
        fleet.passSeconds(15);
        fleet.write(moved[0], 2);

        start(a, b, c);
        fleet.passSeconds(15);

        assertThat(moved).noneMatch(OldAndNewSideTest::isFenced);
        fleet.followRemedies(moved[0]);
        assertThat(List.of(fleet.read(moved[0]), fleet.read(c))).containsOnly("{1, 2}");
    }

    // A rebuilt fleet

    /** Stops the fleet, rebuilds it from a copy of one host at a new address, and writes 2 there. */
    private OperatedHost rebuildOnCopy(boolean givesUpOld) {
        OperatedHost copy = fleet.copyOf(a);
        stop(a, b, c);
        fleet.recover(copy, b, c);
        FleetCommands commands = fleet.via(copy);
        fleet.assertSucceeds(givesUpOld ? commands.rebuildFleetAndGiveUpOld() : commands.rebuildFleet());
        fleet.write(copy, 2);
        return copy;
    }

    @Test
    void undeclaredRebuildAndItsRunningOriginalRaiseAnAlarmThatOutlastsRestarts() {
        OperatedHost copy = rebuildOnCopy(/* givesUpOld= */ false);
        start(b, c);
        assertThat(fleet.read(b)).as("without the original").isEqualTo("an error");

        start(a);
        assertBothServeWithAlarm(b, "{1}", copy, "{1, 2}");
        fleet.assertFails(fleet.via(b).giveUpOld());

        stop(a);
        fleet.passSeconds(8);
        assertThat(fleet.read(b)).as("while the original restarts").isEqualTo("{1}");
        stop(copy, b, c);
        start(a, b, c);
        assertThat(fleet.troubles(a)).containsOnly(RECOVERY_CONFLICT);

        fleet.assertSucceeds(fleet.via(a).dismissAlarm());
        assertThat(fleet.troubles(a)).isEmpty();
    }

    /** @param command the command with which the operator gives up the old hosts */
    @ParameterizedTest
    @ValueSource(strings = {"recover", "rebuild-fleet", "give-up-old", "merge"})
    void givenUpFleetStopsAlthoughItsOriginalHasAQuorum(String command) {
        OperatedHost copy = fleet.copyOf(a);
        stop(a, b, c);
        if (command.equals("recover")) {
            fleet.disks.giveUpOld(copy);
        }
        fleet.recover(copy, b, c);
        FleetCommands commands = fleet.via(copy);
        fleet.assertSucceeds(
                command.equals("rebuild-fleet") ? commands.rebuildFleetAndGiveUpOld() : commands.rebuildFleet());
        fleet.write(copy, 2);
        fleet.site.cutOff(List.of(copy));
        start(a, b, c);
        fleet.write(a, 3);

        fleet.site.reconnect(List.of(copy));
        if (command.equals("give-up-old") || command.equals("merge")) {
            fleet.passUntil(b::hasAlarm);
            fleet.assertSucceeds(command.equals("merge") ? commands.merge(b.address()) : commands.giveUpOld());
        }

        assertOnlyOneSideServes(copy, "{1, 2}", a, b, c);
        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @Test
    void remediesRepairAMergeThatBringsTwoCopiesOfOneHostTogether() {
        stop(a, b, c);
        OperatedHost first = fleet.copyOf(a);
        OperatedHost second = fleet.copyOf(a);
        for (OperatedHost copy : List.of(first, second)) {
            fleet.recover(copy, b, c);
            fleet.assertSucceeds(fleet.via(copy).rebuildFleetAndGiveUpOld());
            fleet.write(copy, 2);
        }
        fleet.site.cutOff(List.of(first));
        start(b, c);
        fleet.site.reconnect(List.of(first));
        stop(second); // or the merge would be rejected
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(first).merge(b.address()));
        start(second);

        fleet.followRemedies(b);

        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @Test
    void undeclaredRebuildDoesNotStopAnotherRebuildInWhichItsOriginalRuns() {
        OperatedHost copy = rebuildOnCopy(/* givesUpOld= */ false);
        fleet.site.cutOff(List.of(copy));
        start(b);
        fleet.assertSucceeds(fleet.via(b).rebuildFleetAndGiveUpOld());
        start(a, c);

        fleet.site.reconnect(List.of(copy));
        fleet.passUntil(a::hasAlarm);
        fleet.passSeconds(15);

        assertThat(List.of(fleet.read(b), fleet.read(copy))).containsExactly("{1}", "{1, 2}");
        fleet.assertSucceeds(fleet.via(copy).giveUpOld());
        fleet.passUntil(
                () -> Stream.of(a, b, c).allMatch(host -> host.member(GROUP).isEmpty()));
    }

    @Test
    void fencedOriginalCannotGiveUpTheFleetThatWasRebuiltFromIt() {
        rebuildOnCopy(/* givesUpOld= */ true);
        start(a);

        fleet.assertFails(fleet.via(a).giveUpOld());

        assertThat(isFenced(a)).isTrue();
    }

    /** Fails over to a copy of c, and lets all old hosts return before the rebuild. They then write 3. */
    private OperatedHost returnBeforeTheRebuild() {
        OperatedHost copy = fleet.copyOf(c);
        stop(a, b, c);
        fleet.disks.giveUpOld(copy);
        fleet.recover(copy, a, b);
        start(a, b, c);
        fleet.passSeconds(8);
        fleet.write(a, 3);
        return copy;
    }

    private Trouble trouble(OperatedHost via, Trouble.Kind kind) {
        return fleet.list(via).troubles().stream()
                .filter(trouble -> trouble.kind() == kind)
                .findFirst()
                .orElseThrow();
    }

    private static List<Action> actionsOf(Trouble trouble) {
        return trouble.remedies().stream().map(Trouble.Remedy::action).toList();
    }

    @Test
    void oldHostsThatReturnBeforeTheRebuildServeUntilTheRecoveryIsAdopted() {
        OperatedHost copy = returnBeforeTheRebuild();
        fleet.assertSucceeds(fleet.via(copy).giveUpOld());
        assertThat(fleet.read(copy)).isEqualTo("{1, 3}");
        Trouble rejected = trouble(copy, Trouble.Kind.ORPHAN);
        assertThat(actionsOf(rejected)).containsExactly(Action.DELETE, Action.ADOPT);

        fleet.assertSucceeds(fleet.via(copy).adopt(GROUP, rejected.cluster().orElseThrow()));

        assertOnlyOneSideServes(copy, "{1}", a, b, c);
    }

    @Test
    void listedRemediesRepairTheOldClusterAfterARejectedFailoverWithoutTheOriginal() {
        OperatedHost copy = returnBeforeTheRebuild();
        Trouble fence = trouble(c, HOST_FENCED);
        assertThat(fence.description()).contains("host " + copy.address() + " has taken its place");
        assertThat(fence.remedies().get(0).condition()).isEqualTo("if the other copy of its data continues");
        Trouble lostHost = trouble(copy, Trouble.Kind.HOST_LOST);
        assertThat(lostHost.description()).contains(c.address() + " has moved to " + copy.address());
        assertThat(actionsOf(lostHost)).containsExactly(Action.ADD_HOST);

        stop(c);
        Trouble rejected = trouble(copy, Trouble.Kind.ORPHAN);
        fleet.assertSucceeds(fleet.via(copy).delete(GROUP, rejected.cluster()));
        assertThat(actionsOf(trouble(copy, Trouble.Kind.HOST_LOST))).containsExactly(Action.DRAIN);
        fleet.assertSucceeds(fleet.via(copy).drain(c.address()));

        assertThat(fleet.troubles(copy)).isEmpty();
        assertThat(copy.member(GROUP)).isPresent();
        assertThat(fleet.read(copy)).isEqualTo("{1, 3}");
    }

    @Test
    void hostsThatReturnWithoutTheOriginalStopUntilTheyAreGivenUp() {
        OperatedHost copy = rebuildOnCopy(/* givesUpOld= */ false);
        start(b, c);
        assertThat(List.of(b, c)).noneMatch(host -> host.member(GROUP).isPresent());
        assertThat(fleet.troubles(b)).contains(HOST_FENCED);
        fleet.assertFails(fleet.via(b).giveUpOld());

        fleet.assertSucceeds(fleet.via(copy).giveUpOld());

        fleet.passUntil(() -> fleetOf(b).equals(fleetOf(copy)) && !isFenced(b));
        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @Test
    void rebuiltCopyThatKeepsTheAdvertisedNameDoesNotTakeTheFleet() {
        ClusterId original = fleetOf(a);
        OperatedHost copy = fleet.copyOf(a);
        copy.advertiseAs(a);
        fleet.site.cutOff(List.of(copy));
        fleet.recover(copy, b, c);
        fleet.site.await(fleet.via(copy).rebuildFleetOutOfReach(copy));
        fleet.passUntil(() -> copy.member(GROUP).isPresent());

        fleet.site.reconnect(List.of(copy));
        fleet.passSeconds(20);

        assertThat(List.of(a, b, c)).allMatch(host -> fleetOf(host).equals(original) && !isFenced(host));
        assertThat(fleet.read(b)).isEqualTo("{1}");
        assertThat(fleet.troubles(a)).contains(RECOVERY_CONFLICT);
        assertThat(copy.hasAlarm()).isTrue();
    }

    @Test
    void unrecoveredReplicaOfARebuiltCopyDoesNotRunBesideItsOriginal() {
        OperatedHost copy = fleet.copyOf(a);
        fleet.site.cutOff(List.of(copy));
        start(copy);
        fleet.site.await(fleet.via(copy).rebuildFleetOutOfReach(copy));
        fleet.write(a, 2);

        fleet.site.reconnect(List.of(copy));
        fleet.passSeconds(20);

        assertThat(copy.member(GROUP)).isEmpty();
        assertThat(List.of(a, b, c)).allMatch(host -> host.member(GROUP).isPresent());
        assertThat(fleet.read(a)).isEqualTo("{1, 2}");
    }

    // A clone

    @Test
    void cloneServesItsDataBesideTheFleetWithoutContactingIt() {
        OperatedHost clone = fleet.copyOf(a);
        fleet.disks.makeClone(clone);

        clone.start();
        fleet.assertThroughout(
                () -> assertThat(clone.runtime().status().connectedHosts()).isEmpty());

        ClusterId clusterOfClone = fleet.write(clone, 2);
        ClusterId clusterOfOriginal = fleet.write(a, 3);
        assertThat(clusterOfClone).isNotEqualTo(clusterOfOriginal);
        fleet.assertSucceeds(fleet.via(clone).ensure(List.of(GROUP), /* replicas= */ 1));
        assertThat(List.of(fleet.read(clone), fleet.read(a))).containsExactly("{1, 2}", "{1, 3}");
        assertThat(fleet.troubles(a)).isEmpty();
        assertThat(fleet.troubles(clone)).isEmpty();
    }

    @Test
    void cloneThatIsStartedWithTheOriginalsOptionsStaysOutOfTheFleet() {
        OperatedHost clone = fleet.copyOf(b);
        fleet.disks.makeClone(clone);
        clone.setJoin(a);

        start(clone);

        assertThat(clone.fleet().orElseThrow().problem()).contains("is a clone");
        assertThat(fleet.troubles(a)).isEmpty();
        assertThat(fleet.read(a)).isEqualTo("{1}");
    }

    // Standalone hosts

    /** Returns three hosts without a fleet, whose group contains 7. */
    private OperatedHost[] standaloneHosts() {
        OperatedHost[] hosts = {fleet.site.addHost(), fleet.site.addHost(), fleet.site.addHost()};
        start(hosts);
        fleet.site.await(hosts[0].runtime().start(GROUP));
        Stream.of(hosts[1], hosts[2])
                .forEach(host -> fleet.site.await(host.runtime().join(GROUP, List.of(hosts[0].address()))));
        fleet.write(hosts[0], 7);
        fleet.passSeconds(1);
        return hosts;
    }

    @Test
    void standaloneRecoveryOnACopyRaisesTheAlarmUntilTheOldClusterIsGivenUp() {
        OperatedHost[] old = standaloneHosts();
        OperatedHost copy = fleet.copyOf(old[0]);
        fleet.recover(copy, old[1], old[2]);
        fleet.write(copy, 8);

        assertThat(List.of(fleet.read(old[0]), fleet.read(copy))).containsExactly("{7}", "{7, 8}");
        assertThat(fleet.troubles(old[1])).contains(RECOVERY_CONFLICT);
        assertThat(fleet.troubles(copy)).contains(RECOVERY_CONFLICT);
        assertThat(fleet.failureOfRead(old[1], copy)).contains(old[1].address(), copy.address());

        fleet.assertSucceeds(fleet.via(copy).giveUpOld());
        assertOnlyOneSideServes(copy, "{7, 8}", old);
    }

    @Test
    void standaloneRecoveryThatGivesUpTheOldClusterStopsIt() {
        OperatedHost[] old = standaloneHosts();
        OperatedHost copy = fleet.copyOf(old[0]);
        fleet.recover(copy, old[1], old[2]);
        fleet.disks.giveUpOld(copy);

        start(copy);

        assertOnlyOneSideServes(copy, "{7}", old);
    }

    /** Adding voters to the recovered group forms a fleet. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenUpStandaloneHostsStopAfterTheRecoveredHostHasFormedAFleet(boolean isDeclaredFirst) {
        OperatedHost[] old = standaloneHosts();
        stop(old);
        OperatedHost copy = fleet.copyOf(old[0]);
        fleet.recover(copy, old[1], old[2]);
        if (isDeclaredFirst) {
            fleet.disks.giveUpOld(copy);
        }
        OperatedHost added = fleet.site.addHost();
        added.setJoin(copy);
        start(copy, added);
        fleet.assertSucceeds(fleet.via(copy).ensure(List.of(GROUP), /* replicas= */ 2));
        stop(copy);
        start(copy);

        start(old);
        if (!isDeclaredFirst) {
            fleet.assertSucceeds(fleet.via(added).giveUpOld());
        }

        assertOnlyOneSideServes(copy, "{7}", old);
    }

    @Test
    void standaloneRecoveryOnACopyThatKeepsTheAdvertisedNameStopsNoHost() {
        OperatedHost[] old = standaloneHosts();
        OperatedHost copy = fleet.copyOf(old[0]);
        copy.advertiseAs(old[0]);

        fleet.recover(copy, old[1], old[2]);

        assertThat(old).allMatch(host -> host.member(GROUP).isPresent());
        assertThat(List.of(copy, old[1], old[2])).allMatch(OperatedHost::hasAlarm);
    }

    // What release 0.4 has stored

    /** Stops a host, and gives it a fence in the format of release 0.4. */
    private static void fenceAsRelease04(OperatedHost host, String lines) throws IOException {
        host.stop();
        DurableFiles.replace(
                host.machine.disk(),
                OperatedHost.DATA.resolve("catalog"),
                "host.fence",
                ChecksummedText.encode("pando-fence 1\n" + lines));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movedFleetThatRelease04HasFencedStaysFencedUntilAnOperatorDecides(boolean givesUpOld) throws IOException {
        OperatedHost[] moved = moveFleet(/* givesUpOld= */ false);
        for (int i = 0; i < moved.length; i++) {
            fenceAsRelease04(moved[i], "kind COPY\nother " + fleet.host(i).address() + "\n");
        }
        fleet.startAndAssertNotServing(moved);

        if (givesUpOld) {
            start(a, b, c);
            fleet.assertSucceeds(fleet.viaAll(moved).giveUpOld());
        } else {
            Stream.of(moved)
                    .forEach(host -> fleet.assertSucceeds(fleet.via(host).unfence(host.address())));
        }

        fleet.passSeconds(5);
        assertThat(List.of(a, b, c)).noneMatch(host -> host.member(GROUP).isPresent());
        assertThat(fleet.read(moved[0])).isEqualTo("{1, 2}");
    }

    @Test
    void disputedFenceOfRelease04IsLiftedWhenTheOriginalRuns() throws IOException {
        stop(a);
        MemberId original;
        try (HostDirectory directory =
                HostDirectory.openExisting(a.machine.disk(), OperatedHost.DATA, Notices.LOGGED)) {
            original = directory.id();
        }
        String gone = fleet.site.addHost().address();
        fenceAsRelease04(b, "kind DISPUTED\nother " + gone + "\noriginal " + original + "\n");
        fleet.startAndAssertNotServing(b);

        start(a);

        assertThat(b.member(GROUP)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fleetThatRelease04HasMarkedAsACopyStaysFencedUntilAnOperatorDecides(boolean givesUpOld) {
        OperatedHost copy = rebuildOnCopy(/* givesUpOld= */ false);
        fleet.site.await(copy.metadataMember()
                .orElseThrow()
                .machine(MetadataMachine.TYPE)
                .submitAsync(new Command.MarkCopy(fleetOf(copy), /* isCopy= */ true)));
        start(a, b, c);
        assertThat(fleet.troubles(copy)).contains(FLEET_IS_COPY);
        assertThat(fleet.troubles(a)).isEmpty();
        stop(a, b, c);

        FleetCommands commands = fleet.via(copy);
        fleet.assertSucceeds(givesUpOld ? commands.giveUpOld() : commands.unfence(copy.address()));

        assertThat(fleet.read(copy)).isEqualTo("{1, 2}");
    }

    @Test
    void newSideWithoutAQuorumGivesUpTheOldOneWithAnotherRebuild() {
        OperatedHost copy = rebuildOnCopy(/* givesUpOld= */ false);
        OperatedHost[] added = {fleet.site.addHost(), fleet.site.addHost()};
        List.of(added).forEach(host -> host.setJoin(copy));
        start(added);
        start(a, b, c);
        stop(added);
        fleet.passSeconds(5);
        fleet.assertFails(fleet.via(copy).giveUpOld());

        fleet.assertSucceeds(fleet.via(copy).rebuildFleetAndGiveUpOld());

        assertOnlyOneSideServes(copy, "{1, 2}", a, b, c);
    }
}
