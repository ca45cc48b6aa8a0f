package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member reports a protocol level as committed only when no older member can truncate the level change. */
final class CommittedLevelTest {
    private final SimulatedCluster cluster = SimulatedCluster.ofPreviousRelease(3, 1, options -> options);

    private void restart(SimulatedMachine machine, int level) {
        machine.kill();
        machine.setHighestLevel(level);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
    }

    @Test
    void anUncommittedLevelChangeDoesNotCount() {
        List<SimulatedMachine> machines = cluster.machines();
        restart(machines.get(0), ProtocolLevel.HIGHEST);
        restart(machines.get(1), ProtocolLevel.HIGHEST);
        cluster.runFor(5_000);
        SimulatedMachine raiser = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(raiser);
        cluster.whenConfigurationIsAppended(raiser, () -> cluster.cutOff(raiser, others));
        restart(machines.get(2), ProtocolLevel.HIGHEST);
        cluster.runUntil(
                () -> member(raiser).status().protocolLevel() == ProtocolLevel.HIGHEST,
                10_000,
                "an uncommitted level change");
        assertThat(member(raiser).committedProtocolLevel()).isEqualTo(ProtocolLevel.BASELINE);
        assertThat(cluster.await(member(raiser).clusterStatus()).protocolLevel())
                .isEqualTo(ProtocolLevel.BASELINE);

        cluster.network().healAll();
        cluster.runFor(10_000);

        assertThat(member(raiser).committedProtocolLevel()).isEqualTo(ProtocolLevel.HIGHEST);
    }
}
