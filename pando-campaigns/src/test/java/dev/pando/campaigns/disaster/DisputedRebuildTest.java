package dev.pando.campaigns.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rebuilds a fleet from a copy of one host, which fences the old hosts that cannot find that host's original. */
@Tag("slow")
final class DisputedRebuildTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost isolated = fleet.host(2);

    @Test
    void fenceEndsIfTheOriginalHasEnrolledInTheHostsAbsence() {
        isolated.stop();
        fleet.addHosts(1);
        OperatedHost original = fleet.host(3);
        List<OperatedHost> others = List.of(fleet.host(0), fleet.host(1), original);
        OperatedHost copy = fleet.copyOf(original);
        for (OperatedHost other : others) {
            fleet.disconnect(copy, other);
            fleet.disconnect(isolated, other);
        }
        copy.start();
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(copy).rebuildFleetOutOfReach(copy));
        isolated.start();
        fleet.passUntil(this::isFenced);

        others.forEach(other -> fleet.connect(isolated, other));

        fleet.passUntil(() -> !isFenced());
        fleet.passUntil(isolated::hasAlarm);
        assertThat(isFenced()).isFalse();
    }

    private boolean isFenced() {
        return isolated.runtime().status().recovery().isFenced();
    }

    @Test
    void alarmOfARebuiltFleetCoversAHostThatDoesNotShowIt() {
        ResponseChecks checks = new ResponseChecks(fleet.site, fleet.oracle);
        List<OperatedHost> old = List.copyOf(fleet.site.hosts());
        OperatedHost copy = fleet.copyOf(isolated);
        OperatedHost added = fleet.site.addHost();
        for (OperatedHost other : old) {
            fleet.disconnect(copy, other);
            fleet.disconnect(added, other);
        }
        copy.start();
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(copy).rebuildFleetOutOfReach(copy));
        added.setJoin(copy);
        added.start();
        fleet.passSeconds(10);
        fleet.oracle.sample();
        assertThat(checks.isAlarmRaisedBetween(added, isolated)).isFalse();

        old.forEach(other -> fleet.connect(copy, other));
        fleet.passUntil(() -> copy.hasAlarm() && isolated.hasAlarm());

        assertThat(added.hasAlarm()).isFalse();
        assertThat(checks.isAlarmRaisedBetween(added, isolated)).isTrue();
    }

    @Test
    void originalMayBeFencedOnlyOnceItsDiskHasGoneBackToBeforeTheFleetOfItsCopy() {
        StopCauses causes = new StopCauses(fleet.site, fleet.oracle);
        Disks.Image beforeRebuild = fleet.disks.snapshot(isolated);
        fleet.host(0).stop();
        fleet.host(1).stop();
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(isolated).rebuildFleet());
        fleet.copyOf(isolated);
        assertThat(causes.mayFence(isolated)).isFalse();

        fleet.disks.install(beforeRebuild, isolated);

        assertThat(causes.mayFence(isolated)).isTrue();
    }

    @Test
    void secondRebuildDoesNotOverruleAFleetThatHasRejectedARecovery() {
        ResponseChecks checks = new ResponseChecks(fleet.site, fleet.oracle);
        List<OperatedHost> old = List.copyOf(fleet.site.hosts());
        fleet.disks.recover(isolated, ScriptedFleet.GROUP);
        OperatedHost copy = fleet.copyOf(isolated);
        old.forEach(other -> fleet.disconnect(copy, other));
        isolated.start(); // the group still has its quorum, so the recovered cluster becomes an orphan
        copy.start();
        fleet.passSeconds(10);
        fleet.assertSucceeds(fleet.via(copy).rebuildFleetOutOfReach(copy));
        ClusterFacts recovered = fleet.oracle.cluster(ScriptedFleet.GROUP, fleet.write(copy, 2));
        fleet.oracle.sample();
        assertThat(checks.isRejectedByOwnFleet(recovered, isolated, copy)).isFalse();

        fleet.host(0).stop();
        fleet.host(1).stop();
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(isolated).rebuildFleetOutOfReach(isolated));
        fleet.oracle.sample();

        assertThat(checks.isRejectedByOwnFleet(recovered, isolated, copy)).isTrue();
    }
}
