package dev.pando.campaigns.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two of three disks are rolled back together, and their hosts elect a leader while the third host is down. The log
 * then has two histories: the third host has the write 2, and the others have the writes 3 and 4 instead.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code write(host, 2)} adds 2
 * through that host. {@code read(host)} returns the set, such as "{1, 2}", or "an error".
 */
@Tag("slow")
final class RolledBackMajorityTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final List<OperatedHost> all = List.of(fleet.host(0), fleet.host(1), fleet.host(2));
    private final List<OperatedHost> majority = all.subList(0, 2);

    private void rollBackTheMajority() {
        fleet.passSeconds(3);
        fleet.oracle.sample(); // lets the simulator accept that a member stops at a forked log
        all.forEach(OperatedHost::stop);
        Disks.Image first = fleet.disks.snapshot(fleet.host(0));
        Disks.Image second = fleet.disks.snapshot(fleet.host(1));
        start(all);
        fleet.write(fleet.host(0), 2);
        fleet.passSeconds(3);
        all.forEach(OperatedHost::stop);

        fleet.disks.install(first, fleet.host(0));
        fleet.disks.install(second, fleet.host(1));
    }

    @Test
    void thirdHostStopsItsReplicaAndKeepsItsData() {
        rollBackTheMajority();
        start(majority);
        fleet.write(fleet.host(0), 3);
        fleet.write(fleet.host(0), 4);
        start(List.of(fleet.host(2)));

        assertThat(fleet.read(fleet.host(2))).isIn("{1, 3, 4}", "an error");
        fleet.passSeconds(60);
        fleet.host(2).stop();
        start(List.of(fleet.host(2)));
        assertThat(fleet.troubles(fleet.host(0))).containsExactly(Trouble.Kind.REPLICA_FAILED);
        assertThat(fleet.host(2).runtime().groups().toString()).contains("second history");
    }

    @Test
    void stoppedReplicasHistoryCanBeRecoveredAndAdopted() {
        rollBackTheMajority();
        start(majority);
        fleet.write(fleet.host(0), 3);
        start(List.of(fleet.host(2)));
        fleet.host(2).stop();

        fleet.disks.recover(fleet.host(2), ScriptedFleet.GROUP);
        start(List.of(fleet.host(2)));
        ClusterId recovered = fleet.list(fleet.host(0)).troubles().stream()
                .filter(trouble -> trouble.kind() == Trouble.Kind.ORPHAN)
                .flatMap(trouble -> trouble.cluster().stream())
                .findFirst()
                .orElseThrow();
        fleet.assertSucceeds(fleet.via(fleet.host(0)).adopt(ScriptedFleet.GROUP, recovered));

        assertThat(fleet.read(fleet.host(2))).isEqualTo("{1, 2}");
    }

    @Test
    void startingTheNewestHostFirstKeepsItsWrites() {
        rollBackTheMajority();

        start(List.of(fleet.host(2)));
        start(List.of(fleet.host(1)));
        start(List.of(fleet.host(0)));

        assertThat(all).map(fleet::read).containsOnly("{1, 2}");
        assertThat(fleet.troubles(fleet.host(0))).isEmpty();
    }

    private void start(List<OperatedHost> hosts) {
        hosts.forEach(OperatedHost::start);
        fleet.passSeconds(6);
    }
}
