package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member reports a protocol level as committed only when no older member can truncate the level change. */
final class CommittedLevelTest {
    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private void restart(SimulatedMachine machine, int level) {
        machine.kill();
        machine.setHighestLevel(level);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
    }

    @Test
    void anUncommittedLevelChangeDoesNotCount() {
        List<SimulatedMachine> machines = cluster.grow(3, 1, options -> options);
        restart(machines.get(0), 2);
        restart(machines.get(1), 2);
        cluster.runFor(5_000);
        SimulatedMachine raiser = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(raiser);
        cluster.whenConfigurationIsAppended(raiser, () -> cluster.cutOff(raiser, others));
        restart(machines.get(2), 2);
        cluster.runUntil(() -> member(raiser).status().protocolLevel() == 2, 10_000, "an uncommitted level change");
        assertThat(member(raiser).committedProtocolLevel()).isEqualTo(1);
        assertThat(cluster.await(member(raiser).clusterStatus()).protocolLevel())
                .isEqualTo(1);

        cluster.network().healAll();
        cluster.runFor(10_000);

        assertThat(member(raiser).committedProtocolLevel()).isEqualTo(2);
    }
}
