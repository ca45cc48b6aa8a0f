package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An installed snapshot holds the results of the commands that it covers (S26). */
@Tag("extended")
final class MachineInstallTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            1,
            Raft.options()
                    .segmentBytes(8 << 10)
                    .machine(SumMachine.TYPE, SumMachine::new)
                    .compaction(CompactionPolicy.bySize(4 << 10)));

    /** The follower's commands reach the leader, but no response arrives before their entries are compacted. */
    @Test
    void pendingCommandsGetTheirResultsFromAnInstalledSnapshot() {
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine follower = cluster.othersThan(leader).get(0);
        cluster.await(SumMachine.on(follower).submitAsync(1L));
        for (SimulatedMachine other : cluster.othersThan(follower)) {
            cluster.network().cut(other.host(), follower.host());
        }
        List<CompletableFuture<Long>> results = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            results.add(SumMachine.on(follower).submitAsync(1L));
        }
        cluster.runFor(3_000); // the leader retains no entries for a member that is unresponsive this long
        for (int i = 0; i < 500; i++) {
            cluster.await(SumMachine.on(leader).submitAsync(0L));
        }
        assertThat(results).noneMatch(CompletableFuture::isDone);
        for (SimulatedMachine other : cluster.othersThan(follower)) {
            cluster.network().breakConnections(other.host(), follower.host());
        }
        cluster.network().healAll();
        List<Long> returned = new ArrayList<>();
        for (CompletableFuture<Long> result : results) {
            returned.add(cluster.await(result));
        }
        assertThat(returned).containsExactly(2L, 3L, 4L, 5L, 6L);
        assertThat(SimulatedCluster.member(follower).log().snapshot()).isPresent();
        assertThat(cluster.await(SumMachine.on(follower).readAsync(0L, Consistency.LINEARIZABLE)))
                .isEqualTo(6);
    }
}
