package dev.pando.testkit.world;

import static dev.pando.testkit.world.LevelRecorder.SERVICE;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.offline.LocalRecovery;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Each entry keeps the level at which it entered the log. */
final class ServiceLevelTest {
    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    private static UnaryOperator<RaftOptions> with(MachineType<String, String> type) {
        return options -> options.machine(type, LevelRecorder::new).segmentBytes(64 << 10);
    }

    private String submit(SimulatedMachine host, MachineType<String, String> type) {
        return cluster.await(member(host).machine(type).submitAsync(""));
    }

    private String read(SimulatedMachine host) {
        return cluster.await(member(host).machine(SERVICE).readAsync("", Consistency.LINEARIZABLE));
    }

    private void restartAll(List<SimulatedMachine> all, int level) {
        all.forEach(host -> host.setBaseLevel(level));
        all.forEach(host -> cluster.restart(host, with(SERVICE)));
        cluster.runFor(5_000);
    }

    @Test
    void firstMigrationRunsAtTheBaseline() {
        MachineType<String, String> type = SERVICE.withVersion(1);
        SimulatedMachine host = cluster.grow(1, with(type)).get(0);

        assertThat(submit(host, type)).isEqualTo("(6)6");
    }

    @Test
    void replaysKeepEachCommandsLevel() {
        List<SimulatedMachine> all = cluster.growAtLevel(3, /* level= */ 2, with(SERVICE));
        SimulatedMachine first = all.get(0);
        assertThat(submit(first, SERVICE)).isEqualTo("2");

        restartAll(all, /* level= */ 4);
        cluster.await(member(all.get(1)).compactAsync());
        assertThat(submit(first, SERVICE)).isEqualTo("24");

        restartAll(all, ProtocolLevel.BASELINE);
        cluster.await(member(all.get(2)).compactAsync());
        assertThat(submit(first, SERVICE)).isEqualTo("246");

        restartAll(all, ProtocolLevel.BASELINE);
        assertThat(all).map(this::read).containsOnly("246");
    }

    @Test
    void recoveryKeepsEachCommandsLevel() {
        List<SimulatedMachine> all = cluster.growAtLevel(1, /* level= */ 4, with(SERVICE));
        SimulatedMachine only = all.get(0);
        submit(only, SERVICE);
        restartAll(all, ProtocolLevel.BASELINE);
        submit(only, SERVICE);
        only.crash();

        Path data = Path.of("/" + only.host());
        try (Recovery recovery = LocalRecovery.open(only.disk(), new SeededRandom(1), data, ProtocolLevel.HIGHEST)) {
            recovery.run();
        }

        cluster.restart(only, with(SERVICE));
        assertThat(submit(only, SERVICE)).isEqualTo("466");
    }
}
