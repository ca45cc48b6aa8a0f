package dev.pando.testkit.disaster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three disks go back together, and their hosts elect a leader while the third host is down. */
@Tag("slow")
final class RolledBackMajorityTest {
    private final ScriptedFleet fleet = new ScriptedFleet(3, 3);
    private final List<OperatedHost> all = List.of(fleet.host(0), fleet.host(1), fleet.host(2));
    private final List<OperatedHost> majority = all.subList(0, 2);

    @Test
    void thirdHostNeverServesAMixOfBothHistories() {
        fleet.pass(3);
        fleet.oracle.sample(); // tells the hosts which logs the rollback may fork
        all.forEach(OperatedHost::stop);
        Disks.Image first = fleet.disks.snapshot(fleet.host(0));
        Disks.Image second = fleet.disks.snapshot(fleet.host(1));
        start(all);
        fleet.write(fleet.host(0), 2);
        fleet.pass(3);
        all.forEach(OperatedHost::stop);

        fleet.disks.install(first, fleet.host(0));
        fleet.disks.install(second, fleet.host(1));
        start(majority);
        fleet.write(fleet.host(0), 3);
        fleet.write(fleet.host(0), 4);
        start(List.of(fleet.host(2)));

        assertThat(fleet.read(fleet.host(2))).isIn("{1, 3, 4}", "an error");
        assertThat(fleet.troubles(fleet.host(0))).isNotEmpty();
    }

    private void start(List<OperatedHost> hosts) {
        hosts.forEach(OperatedHost::start);
        fleet.pass(6);
    }
}
