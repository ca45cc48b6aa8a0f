package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the hosts that are between fleets: those that have lost their disks, and those that return to a rebuilt fleet.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code read(host)} returns the
 * set, such as "{1}", or "an error".
 */
@Tag("slow")
final class FleetMembershipTest {
    private static final long MILLISECOND = FleetSite.SECOND / 1_000;

    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wipedHostWhoseMachineWasUnreachableDoesNotCreateTheGroupsAgain(boolean isDrained) {
        OperatedHost first = fleet.host(0); // its options name no other host
        fleet.assertSucceeds(fleet.via(first).drain(first.address()));
        if (!isDrained) {
            fleet.assertSucceeds(fleet.via(first).undrain(first.address()));
        }
        // A machine that is switched off does not refuse connections, so the dials to it wait for their timeout.
        fleet.site.cutOff(List.of(first));
        fleet.disks.wipe(first);
        fleet.site.pass(2_300 * MILLISECOND); // just after the others have closed their links
        fleet.site.reconnect(List.of(first));

        first.start();
        fleet.assertSucceeds(fleet.via(first).ensure(List.of(GROUP), /* replicas= */ 1));

        assertThat(fleet.read(first)).isEqualTo("{1}");
        assertThat(first.member(GROUP)).isEmpty();
    }

    @Test
    void listingOffersARebuildIfTheQuorumIsLostWhileHostsReturn() {
        OperatedHost survivor = fleet.host(0);
        OperatedHost early = fleet.host(1);
        OperatedHost late = fleet.host(2);
        early.stop();
        late.stop();
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        fleet.assertSucceeds(fleet.via(survivor).removeHost(early.address()));
        fleet.assertSucceeds(fleet.via(survivor).removeHost(late.address()));
        // Over slow links, the early host reports a quorum to the late one before any list of hosts includes either.
        delay(early, survivor, 400 * MILLISECOND);
        delay(early, late, 50 * MILLISECOND);
        early.start();
        fleet.passUntil(
                () -> isInFleetOf(early, survivor) && controllerOf(early).isPresent(), MILLISECOND);
        late.start();
        fleet.passUntil(() -> isInFleetOf(late, survivor), MILLISECOND);

        survivor.stop();
        fleet.passSeconds(10);

        assertThat(fleet.troubles(late)).contains(Trouble.Kind.NO_METADATA_QUORUM);
        fleet.followRemedies(late);
    }

    @Test
    void hostDoesNotTakeItsOwnEarlierReportForAQuorumElsewhere() {
        OperatedHost joined = fleet.host(1);
        ClientProcess client = new ClientProcess(fleet.site, List.of(joined.address()));
        Census census = fleet.site.await(client.fleet().census(List.of(), /* all= */ true));
        HostInfo earlier = census.found().stream()
                .filter(host -> host.address().equals(joined.address()))
                .findFirst()
                .orElseThrow();
        fleet.host(0).stop();
        fleet.host(2).stop();
        fleet.passSeconds(5);

        fleet.site.await(census.call(earlier, new Request.Enrol(beforeEnrolment(earlier))));
        fleet.passSeconds(5);

        assertThat(fleet.troubles(joined)).contains(Trouble.Kind.NO_METADATA_QUORUM);
    }

    /** Returns what a host reports once it has reached the quorum, but before the metadata lists it. */
    private static HostInfo beforeEnrolment(HostInfo host) {
        List<String> others = host.neighbours().stream()
                .filter(address -> !address.equals(host.address()))
                .toList();
        return new HostInfo(
                host.address(),
                host.id(),
                host.electionTimeoutMs(),
                host.lineage(),
                /* isEnrolled= */ false,
                host.problem(),
                host.hasQuorum(),
                others,
                host.zone(),
                host.condition(),
                host.replicas(),
                host.freeSlots(),
                host.extension(),
                host.secondExtension(),
                host.certificates());
    }

    @Test
    void returningMajorityFollowsARebuildThatItFindsOnlyThroughAWipedHost() {
        List<OperatedHost> lost = fleet.site.hosts();
        fleet.addHosts(1);
        OperatedHost survivor = fleet.host(3);
        lost.forEach(OperatedHost::stop);
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        OperatedHost added = fleet.site.addHost();
        added.setJoin(survivor);
        added.start();
        fleet.passSeconds(3);
        fleet.assertSucceeds(fleet.via(survivor).delete(GROUP, Optional.empty()));
        // The survivor now knows the rebuilt fleet's id and the added host, but not that the fleet was rebuilt.
        fleet.disks.wipe(survivor);
        survivor.forgetOtherHosts();
        survivor.setJoin(added);
        survivor.start();
        fleet.passSeconds(3);

        lost.forEach(OperatedHost::start);
        fleet.passSeconds(10);

        assertThat(lost).allMatch(host -> isInFleetOf(host, added));
        fleet.followRemedies(lost.get(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listingLeadsToAMergeOfTwoRebuildsAlthoughOneHasNoQuorum(boolean listsThroughThatOne) {
        OperatedHost one = fleet.host(0);
        OperatedHost other = fleet.host(1);
        OperatedHost follower = fleet.host(2);
        fleet.site.cutOff(List.of(one));
        follower.stop();
        fleet.passSeconds(3);
        for (OperatedHost survivor : List.of(one, other)) {
            ClusterId before = survivor.fleet().flatMap(Fleet::id).orElseThrow();
            fleet.site.await(fleet.via(survivor).rebuildFleetOutOfReach(survivor));
            fleet.passUntil(() -> !survivor.fleet().flatMap(Fleet::id).equals(Optional.of(before)));
        }
        follower.start();
        fleet.passSeconds(5);
        other.stop(); // the only voter of its fleet
        fleet.site.reconnect(List.of(one));
        fleet.passSeconds(3);

        fleet.followRemedies(listsThroughThatOne ? follower : one);

        assertThat(isInFleetOf(follower, one)).isTrue();
    }

    @Test
    void hostOfAGivenUpSideJoinsTheSideThatContinues() {
        OperatedHost original = fleet.holder();
        List<OperatedHost> lost = fleet.site.hosts(host -> host != original);
        OperatedHost returning = lost.get(0);
        lost.forEach(OperatedHost::stop);
        fleet.assertSucceeds(fleet.via(original).rebuildFleet());
        // The copy has the only voter of the metadata group, so it does not learn that a host returns to the original.
        OperatedHost copy = fleet.copyOf(original);
        fleet.site.cutOff(List.of(copy));
        copy.start();
        returning.start();
        fleet.passSeconds(8);
        fleet.site.reconnect(List.of(copy));
        fleet.passUntil(copy::hasAlarm);

        fleet.assertSucceeds(fleet.via(copy).giveUpOld());
        fleet.passSeconds(25);

        assertThat(controllerOf(returning)).contains(copy.address());
        assertThat(fleet.read(returning)).isEqualTo("{1}");
    }

    @Test
    void hostAtANewAddressRejoinsMetadataThatWentBackToBeforeItJoined() {
        List<Disks.Image> images =
                fleet.site.hosts().stream().map(fleet.disks::snapshot).toList();
        fleet.addHosts(1);
        OperatedHost added = fleet.host(3);
        added.stop();
        OperatedHost moved = fleet.copyOf(added);
        images.forEach(image -> fleet.disks.install(image, image.source()));
        images.forEach(image -> image.source().start());
        fleet.passSeconds(5);

        moved.start();
        fleet.passSeconds(25);

        assertThat(fleet.troubles(moved)).isEmpty();
    }

    @Test
    void fleetsWithHostsThatRunOnCopiesOfOneDiskAreNotMerged() {
        fleet.site.hosts().forEach(OperatedHost::stop);
        OperatedHost one = fleet.copyOf(fleet.host(0));
        OperatedHost other = fleet.copyOf(fleet.host(0));
        for (OperatedHost copy : List.of(one, other)) {
            copy.start();
            fleet.assertSucceeds(fleet.via(copy).rebuildFleetAndGiveUpOld());
        }

        GroupListing listing = fleet.site.await(fleet.viaAll(one, other).list()).orElseThrow();

        assertThat(listing.troubles())
                .filteredOn(trouble -> trouble.kind() == Trouble.Kind.SECOND_REBUILD)
                .flatMap(Trouble::remedies)
                .map(Trouble.Remedy::action)
                .containsExactly(Trouble.Action.STOP_HOST);

        OperatedHost added = fleet.site.addHost();
        added.setJoin(other);
        added.start();
        fleet.passSeconds(8);
        fleet.assertFails(fleet.via(one).merge(added.address()));
        fleet.passSeconds(8);
        assertThat(isInFleetOf(added, one)).isFalse();
    }

    private void delay(OperatedHost from, OperatedHost to, long nanos) {
        fleet.site.world.network().delays(from.machine.host(), to.machine.host(), nanos, nanos);
    }

    private static boolean isInFleetOf(OperatedHost host, OperatedHost other) {
        return host.fleet().flatMap(Fleet::id).equals(other.fleet().flatMap(Fleet::id));
    }

    private static Optional<String> controllerOf(OperatedHost host) {
        return host.fleet().flatMap(Fleet::controller);
    }
}
