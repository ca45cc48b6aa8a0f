package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.Snapshot;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A follower serves a snapshot to a lagging member if it can; otherwise the leader does (
 * 5.1).
 */
@Tag("extended")
final class SnapshotSourceTest {
    private static final int BYTES_PER_SECOND = 256 << 10;

    /** Spans several chunks, and takes over two seconds to transfer. */
    private static final byte[] SNAPSHOT = new byte[700_000];

    private SimulatedCluster cluster;
    private SimulatedMachine leader;
    private SimulatedMachine follower;
    private SimulatedMachine away;

    @BeforeEach
    void appendWhileOneMemberIsDown() {
        new Random(1).nextBytes(SNAPSHOT);
        cluster = SimulatedCluster.of(
                3, 1, Raft.options().segmentBytes(16 << 10).snapshotBytesPerSecond(BYTES_PER_SECOND));
        leader = cluster.leader();
        away = cluster.othersThan(leader).get(0);
        follower = cluster.othersThan(leader).get(1);
        away.crash();
        cluster.runFor(2_000); // the leader retains no entries for a member that is unresponsive this long
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            appends.add(SimulatedCluster.append(leader, "x".repeat(2_000)));
        }
        appends.forEach(cluster::await);
        cluster.runUntil(() -> applied(follower) == applied(leader), 10_000, "the follower has all entries");
    }

    private void compact(SimulatedMachine machine) {
        cluster.await(SimulatedCluster.member(machine).log().compactAsync(applied(machine), List.of(SNAPSHOT)));
    }

    private static long applied(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status().appliedIndex();
    }

    private void assertCatchesUp() {
        cluster.runUntil(() -> applied(away) == applied(leader), 20_000, "the receiver has caught up");
        assertThat(SimulatedCluster.member(away).log().snapshot()).isPresent();
    }

    /** Returns the size of the partly received snapshot. */
    private long received() {
        return away.disk().files().entrySet().stream()
                .filter(file -> file.getKey().endsWith("incoming.part"))
                .mapToLong(file -> file.getValue().length)
                .sum();
    }

    private void awaitHalfOfSnapshot() {
        cluster.runUntil(() -> received() > SNAPSHOT.length / 2, 10_000, "half of the snapshot has arrived");
    }

    @Test
    void followerServesTheSnapshotInsteadOfTheLeader() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(follower);
    }

    @Test
    void joinerThatKnowsOnlyTheLeaderFetchesFromAFollower() {
        compact(leader);
        compact(follower);
        SimulatedMachine joiner = cluster.machine();
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(leader.address()));
        cluster.runUntil(
                () -> SimulatedCluster.member(leader).roster().voters().size() == 4, 20_000, "the joiner is a voter");
        assertThat(cluster.sources(joiner)).containsExactly(follower);
    }

    @Test
    void leaderServesIfTheFollowerHasNoSnapshot() {
        compact(leader);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(leader);
    }

    @Test
    void leaderServesIfTheFollowersSnapshotIsTooOld() {
        cluster.await(SimulatedCluster.member(follower).log().compactAsync(10, List.of(SNAPSHOT)));
        compact(leader);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(leader);
    }

    @Test
    void leaderServesIfTheFollowerIsUnreachable() {
        compact(leader);
        compact(follower);
        cluster.network().cutBoth(away.host(), follower.host());
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(leader);
    }

    @Test
    void leaderServesIfTheFollowerIsPartitionedDuringTheTransfer() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        cluster.network().cutBoth(away.host(), follower.host());
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(leader);
    }

    /** Another source would serve a different snapshot, which would waste the chunks received so far. */
    @Test
    void transferResumesFromTheFollowerAfterABrokenConnection() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        cluster.network().breakConnections(away.host(), follower.host());
        assertTransferResumes();
        assertThat(cluster.sources(away)).containsExactly(follower);
    }

    @Test
    void transferKeepsItsSnapshotAlthoughTheFollowerHasANewerOne() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        cluster.await(SimulatedCluster.append(leader, "one more"));
        cluster.runUntil(() -> applied(follower) == applied(leader), 10_000, "the follower has the entry");
        compact(follower);
        cluster.network().cutBoth(away.host(), follower.host());
        cluster.runFor(3_000); // the receiver retries
        cluster.network().healAll();
        assertTransferResumes();
        assertThat(cluster.sources(away)).containsExactly(follower);
    }

    @Test
    void transferThatRestartsFromZeroGetsTheLatestSnapshot() throws Exception {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        away.crash();
        for (Path path : away.disk().files().keySet()) {
            if (path.endsWith("incoming.part")) {
                away.disk().delete(path);
            }
        }
        cluster.await(SimulatedCluster.append(leader, "one more"));
        cluster.runUntil(() -> applied(follower) == applied(leader), 10_000, "the follower has the entry");
        compact(follower);
        long current = applied(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(follower);
        try (Snapshot snapshot = SimulatedCluster.member(away).log().snapshot().orElseThrow()) {
            assertThat(snapshot.index()).isEqualTo(current);
        }
    }

    /** A receiver that is itself partitioned cannot conclude that its source is unresponsive. */
    @Test
    void transferResumesFromTheFollowerAfterTheReceiverWasPartitioned() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        cluster.cutOff(away, List.of(leader, follower));
        cluster.runFor(15_000);
        cluster.network().healAll();
        assertTransferResumes();
        assertThat(cluster.sources(away)).containsExactly(follower);
    }

    @Test
    void transferResumesFromTheLeaderAlthoughAFollowerNowHasASnapshot() {
        compact(leader);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        compact(follower);
        cluster.cutOff(away, List.of(leader, follower));
        cluster.runFor(15_000);
        cluster.network().healAll();
        assertTransferResumes();
        assertThat(cluster.sources(away)).containsExactly(leader);
    }

    @Test
    void transferResumesFromTheFollowerAfterTheReceiversDiskStalled() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        away.stallSnapshotsFor(15_000_000_000L);
        cluster.runFor(16_000);
        assertTransferResumes();
        assertThat(cluster.sources(away)).containsExactly(follower);
    }

    /** Asserts that the transfer completes without restarting. The complete file is renamed, so its size reads as 0. */
    private void assertTransferResumes() {
        cluster.runUntil(
                () -> {
                    assertThat(received())
                            .satisfiesAnyOf(
                                    bytes -> assertThat(bytes).isZero(),
                                    bytes -> assertThat(bytes).isGreaterThan(SNAPSHOT.length / 2));
                    return applied(away) == applied(leader);
                },
                20_000,
                "the receiver has caught up");
    }

    /** The chunks that were durable before the crash then remain usable. */
    @Test
    void receiverFetchesFromTheSameMemberAfterACrash() {
        compact(leader);
        compact(follower);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        awaitHalfOfSnapshot();
        away.crash();
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp();
        assertThat(cluster.sources(away)).containsExactly(follower);
    }
}
