package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapWrite;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The map's command of protocol level 2 never reaches a member that supports only level 1. */
final class MapWriteUpgradeTest {
    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private void restart(Machine machine, int level) {
        machine.kill();
        machine.setHighestLevel(level);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
    }

    private static CompletableFuture<MapUpdate> write(Machine machine) {
        return MapWrite.put("k", new byte[] {7})
                .ifVersionNotIn(List.of(1L))
                .submit(SimulatedCluster.member(machine), "map");
    }

    @Test
    void theCommandIsNotSentWhileOlderMembersCanStillTruncateTheLevelChange() {
        List<Machine> machines = cluster.grow(3, 1, options -> ReplicatedMap.register(options, "map"));
        restart(machines.get(0), 2);
        restart(machines.get(1), 2);
        cluster.runFor(5_000);
        Machine raiser = cluster.leader();
        List<Machine> others = cluster.othersThan(raiser);
        cluster.whenConfigurationIsAppended(raiser, () -> cluster.cutOff(raiser, others));
        restart(machines.get(2), 2);
        cluster.runUntil(() -> cluster.configuration(raiser).level() == 2, 10_000, "an uncommitted level change");

        CompletableFuture<MapUpdate> early = write(raiser);
        others.forEach(machine -> restart(machine, 1));
        cluster.network().healAll();
        cluster.runUntil(early::isDone, 30_000, "the outcome of the write");

        assertThat(early).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(NotDoneException.class);

        others.forEach(machine -> restart(machine, 2));
        cluster.runFor(10_000);
        assertThat(cluster.await(write(raiser)).done()).isTrue();
    }
}
