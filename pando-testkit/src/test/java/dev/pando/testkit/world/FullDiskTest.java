package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CompactionPolicy;
import dev.pando.MachineType;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a full disk keeps running, and catches up once space is freed. */
@Tag("extended")
final class FullDiskTest {
    /** More entries than fit in the current segment and the preallocated one. */
    private static final int MANY = 400;

    private static final int SEGMENT_BYTES = 16 << 10;

    private static Status status(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status();
    }

    private static SimulatedCluster cluster(int members) {
        return SimulatedCluster.of(members, 1, Raft.options().segmentBytes(SEGMENT_BYTES));
    }

    private static void fill(SimulatedMachine machine) {
        machine.disk().setCapacity(machine.disk().used());
    }

    private static void free(SimulatedMachine machine) {
        machine.disk().setCapacity(Long.MAX_VALUE);
    }

    private static List<CompletableFuture<Appended>> appendMany(SimulatedMachine machine) {
        List<CompletableFuture<Appended>> appends = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            appends.add(SimulatedCluster.append(machine, "x".repeat(100) + i));
        }
        return appends;
    }

    private static boolean isFull(SimulatedMachine machine) {
        return status(machine).events().stream().anyMatch(event -> event.kind() == MemberEvent.Kind.FULL_DISK);
    }

    private static boolean leads(SimulatedMachine machine) {
        return status(machine)
                .leader()
                .equals(Optional.of(SimulatedCluster.member(machine).self().id()));
    }

    private static void assertLogsConverge(SimulatedCluster cluster) {
        long last = status(cluster.leader()).lastIndex();
        cluster.runUntil(
                () -> cluster.machines().stream().allMatch(machine -> has(machine, last)),
                20_000,
                "all members have the log");
        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(cluster.readAll(machine)).isEqualTo(cluster.readAll(cluster.leader()));
        }
    }

    private static boolean has(SimulatedMachine machine, long index) {
        return status(machine).vitals().storage().durableIndex() >= index
                && status(machine).appliedIndex() >= index;
    }

    @Test
    void followerCatchesUpOnceDiskSpaceIsFreed() {
        SimulatedCluster cluster = cluster(3);
        SimulatedMachine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        appendMany(cluster.leader()).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "the member reports its full disk");
        free(full);
        assertLogsConverge(cluster);
    }

    @Test
    void leaderWithAFullDiskTransfersLeadership() {
        SimulatedCluster cluster = cluster(3);
        SimulatedMachine full = cluster.leader();
        long term = status(full).term();
        fill(full);
        appendMany(full).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "the member reports its full disk");
        cluster.await(SimulatedCluster.append(full, "commits without it"));
        cluster.runUntil(() -> !leads(full) && status(full).leader().isPresent(), 3_000, "another member leads");
        assertThat(status(full).term()).isEqualTo(term + 1);
        appendMany(full).forEach(cluster::await);
        free(full);
        assertLogsConverge(cluster);
    }

    /** The first transfers fail, because their targets cannot store the whole log either. */
    @ParameterizedTest
    @ValueSource(ints = {1, 6}) // with seed 6, the former leader is too far behind to accept its successor's entry
    void blockedLeaderTransfersLeadershipOnceAFollowerHasDiskSpace(int seed) {
        SimulatedCluster cluster =
                SimulatedCluster.withUncommitted(3, seed, Raft.options().segmentBytes(SEGMENT_BYTES), 32 << 10);
        SimulatedMachine full = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(full);
        fill(full);
        others.forEach(other -> other.disk().setCapacity(other.disk().used() + (40 << 10)));
        List<CompletableFuture<Appended>> appends = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            appends.addAll(appendMany(full));
        }
        cluster.runFor(10_000);
        assertThat(leads(full))
                .as("the leader stays while no other member has disk space")
                .isTrue();
        others.forEach(FullDiskTest::free);
        cluster.runUntil(() -> others.stream().anyMatch(FullDiskTest::leads), 15_000, "another member leads");
        appends.forEach(cluster::await);
        free(full);
        assertLogsConverge(cluster);
    }

    @Test
    void followerWithAFullDiskBoundsItsMemoryAcrossLeaderChanges() {
        int bytes = 16 << 10;
        SimulatedCluster cluster =
                SimulatedCluster.withUncommitted(3, 1, Raft.options().segmentBytes(SEGMENT_BYTES), bytes);
        SimulatedMachine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        for (int i = 0; i < 12; i++) {
            SimulatedMachine leader = cluster.leader();
            SimulatedMachine next = cluster.othersThan(full, leader).get(0);
            appendMany(leader).forEach(cluster::await);
            cluster.await(SimulatedCluster.member(leader)
                    .transferLeadershipAsync(
                            SimulatedCluster.member(next).self().id()));
        }
        Status status = status(full);
        long inMemory = status.lastIndex() - status.vitals().storage().durableIndex();
        assertThat(inMemory * 100).isBetween(1L, 2L * bytes); // each entry has over 100 bytes
        free(full);
        assertLogsConverge(cluster);
    }

    /** A state machine without a view, whose snapshots are written immediately and then wait for the log. */
    private static final class Padding implements StateMachine<Long, Long> {
        private static final MachineType<Long, Long> TYPE = new MachineType<>("padding", Codec.longs(), Codec.longs());

        @Override
        public Long apply(CommandContext context, Long command) {
            return command;
        }

        @Override
        public Long query(Long query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            out.write(new byte[SEGMENT_BYTES / 2]);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.readNBytes(SEGMENT_BYTES / 2);
        }
    }

    private static void submitMany(SimulatedCluster cluster, SimulatedMachine machine) {
        List<CompletableFuture<Long>> results = new ArrayList<>();
        for (int i = 0; i < 4 * MANY; i++) { // a command takes only about 14 bytes on disk
            results.add(SimulatedCluster.member(machine).machine(Padding.TYPE).submitAsync(1L));
        }
        results.forEach(cluster::await);
    }

    @Test
    void localSnapshotDoesNotHoldDiskSpaceThatTheLogNeeds() {
        SimulatedCluster cluster = SimulatedCluster.of(
                3,
                1,
                Raft.options()
                        .segmentBytes(SEGMENT_BYTES)
                        .machine(Padding.TYPE, Padding::new)
                        .compaction(CompactionPolicy.bySize(SEGMENT_BYTES)));
        SimulatedMachine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        submitMany(cluster, cluster.leader());
        cluster.runUntil(() -> isFull(full), 5_000, "the member reports its full disk");
        long durable = status(full).vitals().storage().durableIndex();
        full.disk().setCapacity(full.disk().used() + SEGMENT_BYTES + SEGMENT_BYTES / 4);
        submitMany(cluster, cluster.leader()); // time for another snapshot
        cluster.runUntil(
                () -> status(full).vitals().storage().durableIndex() > durable + 50, 30_000, "the log uses the space");
        free(full);
        cluster.runUntil(() -> has(full, status(cluster.leader()).lastIndex()), 30_000, "the member catches up");
    }

    @Test
    void memberWithAFullDiskVotes() {
        SimulatedCluster cluster = cluster(3);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine other = cluster.successorsOf(leader).get(0);
        SimulatedMachine full = cluster.successorsOf(leader).get(1);
        fill(full);
        appendMany(leader).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "the member reports its full disk");
        cluster.runFor(2_000); // a member that has just started would miss its turn
        leader.crash();
        cluster.runUntil(() -> leads(other), 10_000, "the vote of the full member elects a leader");
        CompletableFuture<Appended> append = SimulatedCluster.append(other, "waits for room");
        cluster.runFor(5_000);
        assertThat(append).isNotDone();
        free(full);
        cluster.await(append);
        cluster.up(leader, MemberBootstrap.Intent.RESUME);
        assertLogsConverge(cluster);
    }

    @Test
    void memberResumesWithAFullDisk() {
        SimulatedCluster cluster = cluster(3);
        SimulatedMachine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        appendMany(cluster.leader()).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "the member reports its full disk");
        full.crash();
        cluster.up(full, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> isFull(full), 5_000, "the member reports its full disk again");
        free(full);
        assertLogsConverge(cluster);
    }

    @Test
    void clusterWithAllDisksFullReportsTheCauseAndRecovers() {
        SimulatedCluster cluster = cluster(3);
        SimulatedMachine leader = cluster.leader();
        cluster.machines().forEach(FullDiskTest::fill);
        List<CompletableFuture<Appended>> appends = appendMany(leader);
        cluster.runFor(10_000);
        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(status(leader).obstacle()).contains("free space");
        cluster.machines().forEach(FullDiskTest::free);
        appends.forEach(cluster::await);
        cluster.runFor(1_000);
        assertThat(status(leader).obstacle()).isEmpty();
        assertLogsConverge(cluster);
    }

    @Test
    void aFullDiskIsReportedBeforeAWriteFailsAndDoesNotBlockCommits() {
        SimulatedCluster cluster = cluster(3);
        SimulatedMachine leader = cluster.leader();
        cluster.runFor(2_000);

        cluster.othersThan(leader).forEach(FullDiskTest::fill);
        cluster.runFor(2_000);
        assertThat(status(leader).members())
                .extracting(Status.MemberStatus::state)
                .containsExactlyInAnyOrder("ok", "disk-full", "disk-full");
        assertThat(status(leader).spareVoters()).isZero();
        assertThat(status(leader).canCommit()).isTrue();

        cluster.othersThan(leader).forEach(FullDiskTest::free);
        cluster.runFor(2_000);
        assertThat(status(leader).spareVoters()).isOne();
    }
}
