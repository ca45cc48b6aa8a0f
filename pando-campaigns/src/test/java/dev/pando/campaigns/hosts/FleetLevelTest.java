package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.ProtocolLevel;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fleet raises the logs of an earlier release to the baseline. */
@Tag("extended")
final class FleetLevelTest {
    private static final int EARLIER_LEVEL = 2;

    private final FleetScenario fleet = new FleetScenario(3, /* seed= */ 1);

    private void restartAt(int level, List<SimulatedHost> hosts) {
        for (SimulatedHost host : hosts) {
            host.machine().setBaseLevel(level);
            host.setPeers(HostScenario.addresses(fleet.hosts()));
            fleet.restart(host);
        }
    }

    private List<Integer> levelsOf(String group) {
        return fleet.hosts().stream()
                .map(host -> fleet.core(host, group)
                        .committedConfiguration()
                        .configuration()
                        .level())
                .toList();
    }

    @Test
    void groupsRiseWithoutAWriteWhileAHostIsCutOff() {
        restartAt(EARLIER_LEVEL, fleet.hosts());
        fleet.awaitEnrolled(fleet.hosts());
        fleet.create("idle");
        assertThat(levelsOf("idle")).containsOnly(EARLIER_LEVEL);
        SimulatedHost away = fleet.host(2);
        fleet.cutOff(away);

        restartAt(ProtocolLevel.BASELINE, fleet.hosts());
        fleet.runFor(10_000);

        assertThat(levelsOf("idle")).containsExactly(ProtocolLevel.BASELINE, ProtocolLevel.BASELINE, EARLIER_LEVEL);
        fleet.heal();
        fleet.assertIntact("idle");
        fleet.awaitSilence("idle");
        assertThat(levelsOf("idle")).containsOnly(ProtocolLevel.BASELINE);
        assertThat(levelsOf(FleetScenario.METADATA)).containsOnly(ProtocolLevel.BASELINE);
    }
}
