package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupListing;
import dev.pando.RaftOptions;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks what a fleet serves after the operator has recovered a group from one survivor, and the hosts that were
 * declared lost return. The recovery creates a new cluster; the old one is its predecessor. The operator can choose
 * between such clusters with {@code adopt}.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 * With two added hosts, the metadata group keeps its quorum while two of a, b and c are down.
 */
@Tag("slow")
final class FleetRecoveryTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost a = fleet.host(0);
    private final OperatedHost b = fleet.host(1);
    private final OperatedHost c = fleet.host(2);
    private final ClusterId original = a.member(GROUP).orElseThrow().cluster();

    private static void stop(OperatedHost... hosts) {
        List.of(hosts).forEach(OperatedHost::stop);
    }

    private static void start(OperatedHost... hosts) {
        List.of(hosts).forEach(OperatedHost::start);
    }

    /** Recovers the group and rebuilds the fleet on one survivor, and then writes a number. Returns the new cluster. */
    private ClusterId recoverAndWrite(OperatedHost survivor, long number, OperatedHost... lost) {
        fleet.recover(survivor, lost);
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        return fleet.write(survivor, number);
    }

    @Test
    void lostMajorityNeverServesAfterItsReturnNorAfterARestartWithoutTheSurvivor() {
        stop(b, c);
        recoverAndWrite(a, 2, b, c);
        fleet.assertSucceeds(fleet.via(a).removeHost(b.address()));
        fleet.assertSucceeds(fleet.via(a).removeHost(c.address()));

        fleet.startAndAssertNotServing(b, c);
        assertThat(fleet.read(b)).isEqualTo("{1, 2}");

        stop(a, b, c);
        fleet.startAndAssertNotServing(b, c);
    }

    @Test
    void recoveredGroupWaitsForTheMetadataGroup() {
        stop(b, c);
        fleet.recover(a, b, c);

        assertThat(fleet.read(a)).isEqualTo("an error");
        assertThat(fleet.troubles(a)).contains(Trouble.Kind.RECOVERY_PENDING, Trouble.Kind.NO_METADATA_QUORUM);
    }

    @Test
    void runningPredecessorStopsWhenThePartitionHealsAndCanBeAdopted() {
        fleet.addHosts(2);
        fleet.site.cutOff(List.of(b, c));
        fleet.recover(a, b, c);
        fleet.passUntil(() -> a.member(GROUP).isPresent());
        fleet.write(a, 2);
        fleet.write(b, 3);

        fleet.site.reconnect(List.of(b, c));
        fleet.passUntil(() -> b.member(GROUP).isEmpty() && c.member(GROUP).isEmpty());
        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
        boolean isResumed = fleet.site.await(fleet.via(a).resume(GROUP, b.address()));
        assertThat(isResumed).isFalse();

        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, original));
        assertThat(a.member(GROUP)).isEmpty();
        assertThat(fleet.read(a)).isEqualTo("{1, 3}");
    }

    @Test
    void recoveryDoesNotDisplaceAGroupWhoseLostHostsRespond() {
        stop(a);
        fleet.write(b, 2);

        fleet.recover(a, b, c);

        assertThat(a.member(GROUP)).isEmpty();
        assertThat(fleet.read(a)).isEqualTo("{1, 2}");
    }

    @Test
    void staleRecoveryDoesNotDisplaceAGroupWhoseNewHostsAreOnlyDown() {
        fleet.addHosts(2);
        stop(a);
        fleet.passSeconds(3);
        OperatedHost d = fleet.host(3);
        // Move the replicas of b and c to the new hosts, while a is down and cannot learn of that.
        fleet.assertSucceeds(fleet.via(d).drain(b.address()));
        fleet.assertSucceeds(fleet.via(d).drain(c.address()));
        fleet.assertSucceeds(fleet.via(d).undrain(b.address()));
        fleet.assertSucceeds(fleet.via(d).undrain(c.address()));
        fleet.write(d, 2);
        fleet.disks.recover(a, GROUP);
        stop(d);

        fleet.startAndAssertNotServing(a);
        start(d);

        assertThat(fleet.read(a)).isEqualTo("{1, 2}");
    }

    @Test
    void copyBesideItsOriginalStaysFencedAfterTheOriginalHasStopped() {
        OperatedHost copy = fleet.copyOf(a);
        fleet.startAndAssertNotServing(copy);

        stop(a, copy);
        fleet.startAndAssertNotServing(copy);

        assertThat(fleet.troubles(copy)).contains(Trouble.Kind.HOST_FENCED);
    }

    @Test
    void twoRebuildsStopTheirCommonNameUntilTheyAreMergedAndOneClusterIsAdopted() {
        stop(b, c);
        recoverAndWrite(a, 2, b, c);
        stop(a);
        ClusterId second = recoverAndWrite(b, 3, a, c);
        start(a);
        fleet.passSeconds(8);
        assertThat(List.of(fleet.read(a), fleet.read(b))).containsOnly("an error");

        fleet.assertSucceeds(fleet.via(a).merge(b.address()));
        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, second));

        assertThat(fleet.read(a)).isEqualTo("{1, 3}");
    }

    @Test
    void missedDeletionGoesToTheTrashFromWhichTheGroupCanBeAdopted() {
        fleet.addHosts(2);
        stop(b, c);
        fleet.passSeconds(4);
        fleet.assertSucceeds(fleet.via(a).delete(GROUP, Optional.empty()));
        fleet.startAndAssertNotServing(b, c);
        assertThat(fleet.troubles(a)).containsOnly(Trouble.Kind.TRASH);

        fleet.assertSucceeds(fleet.via(a).adopt(GROUP, original));

        assertThat(fleet.read(a)).isEqualTo("{1}");
    }

    @Test
    void recoveryDoesNotDisplaceAGroupWhoseQuorumOnlyTheRecoveredHostCannotReach() {
        var metadataOnB = b.metadataMember().orElseThrow();
        fleet.site.await(metadataOnB.transferLeadershipAsync(metadataOnB.self().id()));
        stop(a);
        fleet.write(b, 2);
        fleet.disconnect(a, c);

        fleet.recover(a, b, c);
        fleet.passSeconds(15);

        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void predecessorOnStandaloneHostsStopsAtTheFirstContact(boolean startsCutOff) {
        // These three hosts join no fleet. They start an empty group of their own.
        OperatedHost survivor = fleet.site.addHost();
        OperatedHost[] lost = {fleet.site.addHost(), fleet.site.addHost()};
        start(survivor);
        start(lost);
        fleet.site.await(survivor.runtime().start(GROUP));
        List.of(lost).forEach(host -> fleet.site.await(host.runtime().join(GROUP, List.of(survivor.address()))));
        stop(lost);
        fleet.recover(survivor, lost);
        fleet.write(survivor, 7);

        if (startsCutOff) {
            fleet.site.cutOff(List.of(lost));
            start(lost);
            fleet.passUntil(() -> lost[0].member(GROUP).isPresent());
            fleet.site.reconnect(List.of(lost));
            fleet.passSeconds(10);
        }
        fleet.startAndAssertNotServing(lost);

        assertThat(fleet.read(survivor)).isEqualTo("{7}");
    }

    @Test
    void readReplicaThatRemembersItsLeaderDoesNotBlockARecovery() {
        fleet.addHosts(2);
        fleet.site.await(fleet.host(3).runtime().join(GROUP, List.of(a.address()), RaftOptions::readReplica));
        fleet.passSeconds(3);
        stop(b, c);

        fleet.recover(a, b, c);

        fleet.passUntil(() -> a.member(GROUP).isPresent());
    }

    @Test
    void copyOfACopyThatIsNotEnrolledFindsItsSource() {
        OperatedHost first = fleet.copyOf(a);
        stop(a, b, c);
        start(first);
        fleet.passSeconds(3);
        OperatedHost second = fleet.copyOf(first);

        fleet.startAndAssertNotServing(second);
    }

    @Test
    void rebuildKeepsARecoveryThatWasTheLastDecisionBeforeAKill() {
        fleet.addHosts(2);
        stop(b, c);
        fleet.recover(a, b, c);
        ClusterId recovered = fleet.write(a, 2);
        OperatedHost survivor = fleet.host(3);
        stop(a, survivor, fleet.host(4));
        start(survivor);
        fleet.passSeconds(5);

        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());

        assertThat(fleet.list(survivor).groups())
                .extracting(GroupListing.Group::cluster)
                .containsExactly(Optional.of(recovered));
    }
}
