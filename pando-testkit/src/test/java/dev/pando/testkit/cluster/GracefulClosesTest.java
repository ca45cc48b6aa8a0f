package dev.pando.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks when the simulator lets a member that has closed forget that its own write is committed. */
final class GracefulClosesTest {
    private static final long SECOND = 1_000_000_000;

    private final List<Violation> violations = new ArrayList<>();
    private final World world = new World(/* seed= */ 1);
    private final ClusterHistory history = new ClusterHistory(violations::add);
    private final Cluster cluster =
            new Cluster(world, 0, 0, history, new QuietHost(), new SituationCounter(situation -> {}), violations::add);

    @Test
    void lostCommitIndexIsAViolationIfOnlyTheProcessHasEnded() {
        restartWithoutCommitIndex(SimulatedMachine::kill);

        assertThat(violations).singleElement().asString().contains("RestartKnowsOwnWrites");
    }

    @Test
    void lostCommitIndexIsNoViolationAfterAPowerLoss() {
        restartWithoutCommitIndex(SimulatedMachine::crash);

        assertThat(violations).isEmpty();
    }

    private void restartWithoutCommitIndex(Consumer<SimulatedMachine> endAfterClose) {
        cluster.bootstrap();
        world.time().runFor(10 * SECOND);
        SimulatedMachine machine = cluster.running().getFirst();
        LocalMember member = machine.runningMember();
        CompletableFuture<Appended> write = member.log().appendAsync(new byte[1]);
        cluster.closes().watch(machine, write);
        world.time().runFor(SECOND);
        cluster.close(machine);
        world.time().runFor(10 * SECOND);

        endAfterClose.accept(machine);
        cluster.closes().started(machine, member, /* commitIndex= */ 0);
    }
}
