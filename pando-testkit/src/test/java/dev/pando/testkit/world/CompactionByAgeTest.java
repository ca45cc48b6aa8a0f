package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Raft;
import dev.pando.Snapshot;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An age-based compaction policy is evaluated even while nothing is appended. */
@Tag("extended")
final class CompactionByAgeTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            1,
            Raft.options()
                    .segmentBytes(256 << 10)
                    .machine(SumMachine.TYPE, SumMachine::new)
                    .compaction(CompactionPolicy.bySize(1 << 30).orAfter(Duration.ofSeconds(100))));

    private long snapshotIndex(SimulatedMachine machine) {
        try (Snapshot snapshot =
                SimulatedCluster.member(machine).log().snapshot().orElse(null)) {
            return snapshot == null ? 0 : snapshot.index();
        }
    }

    @Test
    void idleLogIsCompactedWhenItsEntriesReachTheAgeLimit() {
        SimulatedMachine leader = cluster.leader();
        cluster.await(SumMachine.on(leader).submitAsync(1L));
        cluster.runFor(90_000);
        long applied = SimulatedCluster.member(leader).status().appliedIndex();
        assertThat(cluster.machines()).allMatch(machine -> snapshotIndex(machine) == 0);
        cluster.runFor(20_000);
        assertThat(cluster.machines()).allMatch(machine -> snapshotIndex(machine) == applied);
        cluster.runFor(300_000);
        assertThat(cluster.machines()).allMatch(machine -> snapshotIndex(machine) == applied);
    }
}
