package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Compaction;
import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.Snapshot;
import dev.pando.StorageFailedException;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.DataOutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Known Raft pitfalls that lie outside the Raft core, in the handling of storage and snapshots. The prefix of a test's
 * name, such as s23, is also that of its mutants in {@code dev/mutants/run --list}.
 */
final class RuntimePitfallsTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(
            3, /* seed= */ 1, Raft.options().segmentBytes(256 << 10).machine(SumMachine.TYPE, SumWithView::new));
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);

    @Test
    void s23_failedFsyncOfTheLogStopsOnlyThatMember() {
        add(1);
        CompletableFuture<Void> closed = member(follower).closed();
        follower.disk().failSync(1);

        assertThat(add(10)).isEqualTo(11);

        assertThat(closed).isDone();
        assertThat(cluster.failureOf(closed)).isInstanceOf(StorageFailedException.class);
        assertThat(add(100)).isEqualTo(111);
    }

    @Test
    void s26_commandAppliedDuringASnapshotIsReplayedAfterARestart() {
        add(1);
        long snapshotIndex = member(follower).status().appliedIndex();
        follower.stallSnapshotsFor(Duration.ofSeconds(5).toNanos());
        CompletableFuture<Compaction> compaction = member(follower).compactAsync();
        cluster.runFor(100);
        add(10);
        assertThat(compaction).isNotDone();
        cluster.await(compaction);

        cluster.restart(follower, options -> options);

        try (Snapshot snapshot = member(follower).log().snapshot().orElseThrow()) {
            assertThat(snapshot.index()).isEqualTo(snapshotIndex);
        }
        assertThat(followerSum()).isEqualTo(11);
    }

    @Test
    void l9_memberResumesAfterAPowerCutHasTornItsLastWrite() {
        add(1);
        follower.disk().tearNextWrite(".log");
        for (int i = 0; i < 100; i++) {
            SumMachine.on(leader).submitAsync(1L);
        }
        cluster.runUntil(() -> !follower.isUp(), 5_000, "the power fails");
        long sum = add(1);

        cluster.up(follower, MemberBootstrap.Intent.RESUME);

        assertThat(followerSum()).isEqualTo(sum);
    }

    private long followerSum() {
        return cluster.await(SumMachine.on(follower).readAsync(0L, Consistency.LINEARIZABLE));
    }

    /** Submits a command, lets the followers apply it, and returns the sum. */
    private long add(long amount) {
        long sum = cluster.await(SumMachine.on(leader).submitAsync(amount));
        cluster.runFor(1_000);
        return sum;
    }

    /** Keeps applying commands while its snapshot is written. */
    private static final class SumWithView extends SumMachine {
        @Override
        public Optional<View> view() {
            long sum = query(0L);
            return Optional.of(out -> new DataOutputStream(out).writeLong(sum));
        }
    }
}
