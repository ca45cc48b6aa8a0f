package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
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

/** What a fleet serves after recoveries, and after disks were wiped, copied or put back. */
@Tag("slow")
final class FleetRecoveryTest {
    private final ScriptedFleet fleet = new ScriptedFleet(3, 3);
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

    private ClusterId recoverAlone(OperatedHost survivor, long write, OperatedHost... lost) {
        fleet.recover(survivor, lost);
        fleet.run(fleet.via(survivor).rebuildFleet());
        return fleet.write(survivor, write);
    }

    private OperatedHost copyOf(OperatedHost host) {
        OperatedHost copy = fleet.site.addHost();
        fleet.disks.install(fleet.disks.snapshot(host), copy);
        return copy;
    }

    @Test
    void lostMajorityNeverServesAfterItsReturnNorAfterARestartWithoutTheSurvivor() {
        stop(b, c);
        recoverAlone(a, 2, b, c);
        fleet.run(fleet.via(a).removeHost(b.address()));
        fleet.run(fleet.via(a).removeHost(c.address()));

        fleet.startWithoutServing(b, c);
        assertThat(fleet.read(b)).isEqualTo("{1, 2}");

        stop(a, b, c);
        fleet.startWithoutServing(b, c);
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
        assertThat(fleet.site.await(fleet.via(a).resume(GROUP, b.address()))).isFalse();

        fleet.run(fleet.via(a).adopt(GROUP, original));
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
        fleet.pass(3);
        OperatedHost d = fleet.host(3);
        fleet.run(fleet.via(d).drain(b.address()));
        fleet.run(fleet.via(d).drain(c.address()));
        fleet.run(fleet.via(d).undrain(b.address()));
        fleet.run(fleet.via(d).undrain(c.address()));
        fleet.write(d, 2);
        fleet.disks.recover(a, GROUP);
        stop(d);

        fleet.startWithoutServing(a);
        start(d);

        assertThat(fleet.read(a)).isEqualTo("{1, 2}");
    }

    @Test
    void copyBesideItsOriginalStaysFencedAfterTheOriginalHasStopped() {
        OperatedHost copy = copyOf(a);
        fleet.startWithoutServing(copy);

        stop(a, copy);
        fleet.startWithoutServing(copy);

        assertThat(fleet.troubles(copy)).contains(Trouble.Kind.HOST_FENCED);
    }

    @Test
    void rehearsalOnACopyStopsOnceTheOriginalsRun() {
        OperatedHost copy = copyOf(a);
        fleet.write(a, 2);
        stop(a, b, c);
        recoverAlone(copy, 3, b, c);

        start(b, c);
        fleet.pass(8);
        assertThat(fleet.read(b)).as("while the evidence does not decide").isEqualTo("an error");
        start(a);

        fleet.passUntil(() -> copy.member(GROUP).isEmpty());
        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @Test
    void recoveryAtANewAddressSurvivesALoneOriginalAndIsConfirmedByAMerge() {
        OperatedHost moved = copyOf(a);
        stop(a, b, c);
        recoverAlone(moved, 2, b, c);
        start(a);
        fleet.pass(15);
        assertThat(fleet.read(moved)).isEqualTo("{1, 2}");
        stop(a);
        start(b, c);
        fleet.pass(8);

        fleet.run(fleet.via(moved).merge(b.address()));

        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @Test
    void twoRebuildsStopTheirCommonNameUntilTheyAreMergedAndOneClusterIsAdopted() {
        stop(b, c);
        recoverAlone(a, 2, b, c);
        stop(a);
        ClusterId second = recoverAlone(b, 3, a, c);
        start(a);
        fleet.pass(8);
        assertThat(List.of(fleet.read(a), fleet.read(b))).containsOnly("an error");

        fleet.run(fleet.via(a).merge(b.address()));
        fleet.run(fleet.via(a).adopt(GROUP, second));

        assertThat(fleet.read(a)).isEqualTo("{1, 3}");
    }

    @Test
    void missedDeletionGoesToTheTrashFromWhichTheGroupCanBeAdopted() {
        fleet.addHosts(2);
        stop(b, c);
        fleet.pass(4);
        fleet.run(fleet.via(a).delete(GROUP, Optional.empty()));
        fleet.startWithoutServing(b, c);
        assertThat(fleet.troubles(a)).containsOnly(Trouble.Kind.TRASH);

        fleet.run(fleet.via(a).adopt(GROUP, original));

        assertThat(fleet.read(a)).isEqualTo("{1}");
    }

    @Test
    void recoveryDoesNotDisplaceAGroupWhoseQuorumOnlyTheRecoveredHostCannotReach() {
        fleet.site.await(b.metadataMember()
                .orElseThrow()
                .transferLeadershipAsync(b.metadataMember().orElseThrow().self().id()));
        stop(a);
        fleet.write(b, 2);
        fleet.site.world.network().cutBoth(a.machine.host(), c.machine.host());

        fleet.recover(a, b, c);
        fleet.pass(15);

        assertThat(fleet.read(b)).isEqualTo("{1, 2}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void predecessorOnStandaloneHostsStopsAtTheFirstContact(boolean startsCutOff) {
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
            fleet.pass(10);
        }
        fleet.startWithoutServing(lost);

        assertThat(fleet.read(survivor)).isEqualTo("{7}");
    }

    @Test
    void readReplicaThatRemembersItsLeaderDoesNotBlockARecovery() {
        fleet.addHosts(2);
        fleet.site.await(fleet.host(3).runtime().join(GROUP, List.of(a.address()), RaftOptions::readReplica));
        fleet.pass(3);
        stop(b, c);

        fleet.recover(a, b, c);

        fleet.passUntil(() -> a.member(GROUP).isPresent());
    }

    @Test
    void copyOfACopyThatIsNotEnrolledFindsItsSource() {
        OperatedHost first = fleet.copyOf(a);
        stop(a, b, c);
        start(first);
        fleet.pass(3);
        OperatedHost second = fleet.copyOf(first);

        fleet.startWithoutServing(second);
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
        fleet.pass(5);

        fleet.run(fleet.via(survivor).rebuildFleet());

        assertThat(fleet.list(survivor).groups())
                .extracting(GroupListing.Group::cluster)
                .containsExactly(Optional.of(recovered));
    }
}
