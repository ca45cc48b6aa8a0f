package dev.pando.testkit.world;

import static dev.pando.testkit.world.LevelRecorder.SERVICE;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service raises its cluster to protocol level 5, and each entry keeps the level at which it entered the log. */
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

    private void restart(SimulatedMachine host, int cap) {
        host.setHighestLevel(5);
        cluster.restart(host, options -> with(SERVICE).apply(options).maxProtocolLevel(cap));
        cluster.runFor(5_000);
    }

    @ParameterizedTest
    @CsvSource({"service, 5", "ledger, 4", "pando/map, 2"})
    void newClusterStartsAndStaysAtTheLevelOfItsKind(String kind, int level) {
        MachineType<String, String> type = new MachineType<>("levels", Codec.strings(), Codec.strings(), kind);
        SimulatedMachine host = cluster.grow(1, /* level= */ 5, with(type)).get(0);

        assertThat(submit(host, type)).isEqualTo(Integer.toString(level));
        cluster.runFor(5_000);
        assertThat(member(host).status().nextProtocolLevel()).isEqualTo(level);
    }

    @Test
    void firstMigrationRunsAtLevelFive() {
        MachineType<String, String> type = SERVICE.withVersion(1);
        SimulatedMachine host = cluster.grow(1, /* level= */ 5, with(type)).get(0);

        assertThat(submit(host, type)).isEqualTo("(5)5");
    }

    @Test
    void levelFollowsTheOldestMemberAndReplaysKeepEachCommandsLevel() {
        List<SimulatedMachine> all = cluster.grow(3, /* level= */ 3, with(SERVICE));
        SimulatedMachine first = all.get(0);
        restart(first, 5);
        restart(all.get(1), 5);
        assertThat(submit(first, SERVICE)).isEqualTo("2");

        restart(all.get(2), 4);
        cluster.await(member(all.get(1)).compactAsync());
        assertThat(submit(first, SERVICE)).isEqualTo("24");
        assertThat(member(first).status().nextProtocolLevel()).isEqualTo(5);

        restart(all.get(2), 5);
        assertThat(member(first).committedProtocolLevel()).isEqualTo(5);
        cluster.await(member(all.get(2)).compactAsync());
        assertThat(submit(first, SERVICE)).isEqualTo("245");

        all.forEach(host -> restart(host, 5));
        assertThat(all).map(this::read).containsOnly("245");
    }
}
