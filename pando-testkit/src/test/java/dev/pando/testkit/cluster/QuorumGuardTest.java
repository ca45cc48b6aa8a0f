package dev.pando.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks when the simulator's operator knows that a halted member has no other member to copy a state from. */
final class QuorumGuardTest {
    private static final long SECOND = 1_000_000_000;

    private final List<Violation> violations = new ArrayList<>();
    private final World world = new World(/* seed= */ 1);
    private final ClusterHistory history = new ClusterHistory(violations::add);
    private final Cluster cluster =
            new Cluster(world, 0, 0, history, new QuietHost(), new SituationCounter(situation -> {}), violations::add);

    @Test
    void voterIsTheLastFullVoterOnceTheOtherIsLost() {
        cluster.bootstrap();
        SimulatedMachine first = cluster.running().getFirst();
        SimulatedMachine second = cluster.join(/* isReplica= */ false);
        SimulatedMachine replica = cluster.join(/* isReplica= */ true);
        cluster.joinAsWitness();
        world.time().runFor(10 * SECOND);
        history.scan();
        QuorumGuard guard = cluster.quorumGuard();

        second.kill();
        assertThat(guard.isLastFullVoter(first))
                .as("while the other can restart")
                .isFalse();

        cluster.crashPermanently(second);
        assertThat(guard.isLastFullVoter(first)).as("after the other is lost").isTrue();
        assertThat(guard.isLastFullVoter(replica)).as("a read replica").isFalse();
        assertThat(violations).isEmpty();
    }
}
