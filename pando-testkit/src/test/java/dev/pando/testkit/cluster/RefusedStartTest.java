package dev.pando.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks which failed starts the simulator accepts. */
final class RefusedStartTest {
    private static final long SECOND = 1_000_000_000;

    private final List<Violation> violations = new ArrayList<>();
    private final World world = new World(/* seed= */ 1);
    private final ClusterHistory history = new ClusterHistory(violations::add);
    private final Cluster cluster =
            new Cluster(world, 0, 0, history, new QuietHost(), new SituationCounter(situation -> {}), violations::add);

    @Test
    void corruptMemberMayWaitForDiskSpace() {
        cluster.bootstrap();
        world.time().runFor(10 * SECOND);
        SimulatedMachine machine = cluster.running().getFirst();
        machine.kill();
        machine.disk().wipe(); // so that the start needs space
        machine.disk().setCapacity(0);
        cluster.noteFull(machine, /* isFull= */ true);
        cluster.disks().noteCorruption(machine, Path.of("segment"));

        cluster.start(machine);

        assertThat(cluster.down()).containsExactly(machine);
        assertThat(violations).isEmpty();
    }
}
