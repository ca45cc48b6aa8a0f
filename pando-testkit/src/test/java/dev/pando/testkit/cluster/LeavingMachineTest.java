package dev.pando.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the simulator's record of a machine whose member leaves. The simulator restarts each machine with a join. */
final class LeavingMachineTest {
    private static final long SECOND = 1_000_000_000;
    private static final long STEP_NANOS = 10_000;

    private final List<Violation> violations = new ArrayList<>();
    private final World world = new World(/* seed= */ 1);
    private final ClusterHistory history = new ClusterHistory(violations::add);
    private final Cluster cluster =
            new Cluster(world, 0, 0, history, new QuietHost(), new SituationCounter(situation -> {}), violations::add);

    @Test
    void memberThatIsKilledAfterStoringItsRemovalDoesNotJoinAgain() throws StorageException {
        cluster.bootstrap();
        cluster.join(/* isReplica= */ false);
        SimulatedMachine leaver = cluster.join(/* isReplica= */ false);
        world.time().runFor(10 * SECOND);
        cluster.leave(leaver);
        while (!hasStoredRemoval(leaver)) {
            world.time().runFor(STEP_NANOS);
        }
        leaver.kill();
        assertThat(cluster.memberships()).containsEntry(leaver, MembershipStatus.LEAVING);

        cluster.start(leaver);
        world.time().runFor(60 * SECOND);

        assertThat(violations).isEmpty();
        assertThat(history.members()).hasSize(3);
        assertThat(cluster.memberships()).containsEntry(leaver, MembershipStatus.LEFT);
    }

    private static boolean hasStoredRemoval(SimulatedMachine machine) throws StorageException {
        Path directory = Path.of("/" + machine.host());
        return DataDirectory.identityIn(machine.disk(), directory).orElseThrow().isOver();
    }
}
