package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.testing.MemoryDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member that was down while the leader compacted its log installs a snapshot despite faults (
 * 5.1, L10).
 */
@Tag("extended")
final class InstallTest {
    private static final String PAYLOAD = "x".repeat(2_000);

    private SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    /** Appends several segments of entries, and compacts the log up to the last entry. */
    private void appendAndCompact(SimulatedMachine machine) {
        appendAndCompact(machine, new byte[] {1, 2, 3});
    }

    private void appendAndCompact(SimulatedMachine machine, byte[] snapshot) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            appends.add(SimulatedCluster.append(machine, PAYLOAD));
        }
        appends.forEach(cluster::await);
        long last = SimulatedCluster.member(machine).status().appliedIndex();
        cluster.await(SimulatedCluster.member(machine).log().compactAsync(last, List.of(snapshot)));
    }

    private static long applied(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status().appliedIndex();
    }

    private SimulatedMachine awayWhileTheOthersCompact() {
        return awayWhileTheOthersCompact(new byte[] {1, 2, 3});
    }

    private SimulatedMachine awayWhileTheOthersCompact(byte[] snapshot) {
        SimulatedMachine away = cluster.othersThan(cluster.leader()).get(0);
        away.crash();
        cluster.runFor(2_000); // the leader retains no entries for a member that is unresponsive this long
        appendAndCompact(cluster.leader(), snapshot);
        return away;
    }

    private void assertCatchesUp(SimulatedMachine away) {
        cluster.runUntil(() -> applied(away) == applied(cluster.leader()), 60_000, "the follower has caught up");
        assertThat(SimulatedCluster.member(away).log().snapshot()).isPresent();
    }

    @Test
    void memberThatMissedCompactedEntriesGetsASnapshot() {
        SimulatedMachine away = awayWhileTheOthersCompact();
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertCatchesUp(away);
    }

    /** The leader retains the entries that a responsive follower lacks until its next compaction (L10). */
    @Test
    void slightlyLaggingFollowerGetsEntriesInsteadOfASnapshot() {
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine behind = cluster.othersThan(leader).get(0);
        cluster.cutOff(behind, cluster.othersThan(behind));
        appendAndCompact(leader);
        assertThat(applied(behind)).isLessThan(100);
        cluster.network().breakConnections(leader.host(), behind.host()); // loses the packets in flight
        cluster.network().healAll();
        cluster.runUntil(() -> applied(behind) == applied(leader), 60_000, "the follower has caught up");
        assertThat(SimulatedCluster.member(behind).log().snapshot()).isEmpty();
    }

    /** Both transfers progress continuously; neither waits for the other to finish. */
    @Test
    void concurrentTransfersShareTheRateLimit() {
        int bytesPerSecond = 256 << 10;
        cluster =
                SimulatedCluster.of(5, 1, Raft.options().segmentBytes(16 << 10).snapshotBytesPerSecond(bytesPerSecond));
        byte[] snapshot = new byte[700_000];
        new Random(1).nextBytes(snapshot);
        List<SimulatedMachine> away = cluster.othersThan(cluster.leader()).subList(0, 2);
        away.forEach(SimulatedMachine::crash);
        cluster.runFor(2_000);
        appendAndCompact(cluster.leader(), snapshot);
        away.forEach(machine -> machine.start(MemberBootstrap.Intent.RESUME, List.of()));
        long atLeastMs = 2_000L * snapshot.length / bytesPerSecond;
        cluster.runFor(atLeastMs / 2);
        assertThat(away).allMatch(machine -> received(machine.disk()) > snapshot.length / 3);
        cluster.runFor(atLeastMs * 4 / 10);
        assertThat(away).allMatch(machine -> applied(machine) < 100);
        cluster.runUntil(
                () -> away.stream().allMatch(machine -> applied(machine) == applied(cluster.leader())),
                atLeastMs * 3 / 10,
                "both have caught up");
    }

    /** The short last chunk would fit on the disk, but must not be written in place of the chunk before it. */
    @Test
    void transferWaitsForDiskSpace() {
        byte[] snapshot = new byte[700_000]; // three chunks
        new Random(1).nextBytes(snapshot);
        SimulatedMachine away = awayWhileTheOthersCompact(snapshot);
        MemoryDisk disk = away.disk();
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> isReceivingSnapshot(disk), 60_000, "the transfer starts");
        disk.setCapacity(disk.used() + 500_000);
        cluster.runFor(5_000);
        assertThat(applied(away)).isLessThan(applied(cluster.leader()));
        disk.setCapacity(Long.MAX_VALUE);
        assertCatchesUp(away);
    }

    private static boolean isReceivingSnapshot(MemoryDisk disk) {
        return disk.files().keySet().stream().anyMatch(path -> path.endsWith("incoming.part"));
    }

    /** Returns the size of the partly received snapshot. */
    private static long received(MemoryDisk disk) {
        return disk.files().entrySet().stream()
                .filter(file -> file.getKey().endsWith("incoming.part"))
                .mapToLong(file -> file.getValue().length)
                .sum();
    }

    @Test
    void followerCatchesUpAlthoughTheLeaderCompactsDuringTheInstall() {
        SimulatedMachine away = awayWhileTheOthersCompact();
        cluster.whenSnapshotIsInstalled(away, () -> away.stallLogFor(8_000_000_000L));
        long before = applied(cluster.leader());
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(
                () -> SimulatedCluster.member(away).status().commitIndex() >= before,
                10_000,
                "the snapshot is installed");
        // The leader retains a responsive follower's entries for one compaction, so two are needed; a third is margin.
        for (int i = 0; i < 3; i++) {
            appendAndCompact(cluster.leader());
        }
        assertCatchesUp(away);
    }

    @Test
    void learnerIsNotRemovedDuringASlowSnapshotTransfer() {
        for (SimulatedMachine machine : cluster.machines()) {
            machine.tune(options -> options.joinTimeout(Duration.ofMillis(500)));
            machine.crash();
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
        }
        cluster.runUntil(
                () -> SimulatedCluster.member(cluster.machines().get(0))
                        .term()
                        .leader()
                        .isPresent(),
                20_000,
                "a leader");
        appendAndCompact(cluster.leader());
        SimulatedMachine joiner = cluster.machine();
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(cluster.leader().address()));
        cluster.runUntil(
                () -> !SimulatedCluster.member(cluster.leader())
                        .roster()
                        .learners()
                        .isEmpty(),
                10_000,
                "the joiner is a learner");
        joiner.stallSnapshotsFor(20_000_000_000L); // four times the timeout for a learner without progress
        cluster.runUntil(
                () -> SimulatedCluster.member(cluster.leader())
                                .roster()
                                .voters()
                                .size()
                        == 4,
                60_000,
                "the joiner is a voter");
    }

    /** The member probes its former address before it participates, even if the application appends meanwhile. */
    @Test
    void movedMemberResumesFromItsSnapshotDespiteAnEarlyAppend() {
        SimulatedMachine mover = cluster.othersThan(cluster.leader()).get(0);
        for (int i = 0; i < 20; i++) {
            cluster.await(SimulatedCluster.append(mover, "entry " + i));
        }
        long last = applied(mover);
        cluster.await(SimulatedCluster.member(mover).log().compactAsync(last - 10, List.of(new byte[] {1})));
        cluster.runFor(1_000); // until the commit index is on disk
        mover.crash();
        mover.move();
        SimulatedMachine away = cluster.machine(); // an unreachable address hint
        cluster.network().cutBoth(mover.host(), away.host());
        assertThat(mover.start(MemberBootstrap.Intent.RESUME, List.of(away.address())))
                .isNull();
        CompletableFuture<?> append = SimulatedCluster.append(mover, "once more");
        cluster.await(append);
        cluster.runFor(5_000);
        assertThat(applied(mover)).isGreaterThan(last);
    }
}
