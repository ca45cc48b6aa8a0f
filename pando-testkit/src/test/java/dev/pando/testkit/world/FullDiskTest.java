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
import org.junit.jupiter.api.Test;

/** A disk without room costs its member no more than the time until there is some. */
final class FullDiskTest {
    /** More than what is left of a segment, and of one that is prepared. */
    private static final int MANY = 400;

    private static final int SEGMENT_BYTES = 16 << 10;

    private static Status status(Machine machine) {
        return SimulatedCluster.member(machine).status();
    }

    private static SimulatedCluster cluster(int members) {
        return SimulatedCluster.of(members, 1, Raft.options().segmentBytes(SEGMENT_BYTES));
    }

    private static void fill(Machine machine) {
        machine.disk().setCapacity(machine.disk().used());
    }

    private static void free(Machine machine) {
        machine.disk().setCapacity(Long.MAX_VALUE);
    }

    private static List<CompletableFuture<Appended>> appendMany(Machine machine) {
        List<CompletableFuture<Appended>> appends = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            appends.add(SimulatedCluster.append(machine, "x".repeat(100) + i));
        }
        return appends;
    }

    private static boolean isFull(Machine machine) {
        return status(machine).events().stream().anyMatch(event -> event.kind() == MemberEvent.Kind.FULL_DISK);
    }

    private static boolean leads(Machine machine) {
        return status(machine)
                .leader()
                .equals(Optional.of(SimulatedCluster.member(machine).self().id()));
    }

    private static void allHaveTheSame(SimulatedCluster cluster) {
        long last = status(cluster.leader()).lastIndex();
        cluster.runUntil(
                () -> cluster.machines().stream().allMatch(machine -> has(machine, last)), 20_000, "all have the log");
        for (Machine machine : cluster.machines()) {
            assertThat(cluster.readAll(machine)).isEqualTo(cluster.readAll(cluster.leader()));
        }
    }

    private static boolean has(Machine machine, long index) {
        return status(machine).vitals().storage().durableIndex() >= index
                && status(machine).appliedIndex() >= index;
    }

    @Test
    void aFollowerWaitsForRoomAndCatchesUp() {
        SimulatedCluster cluster = cluster(3);
        Machine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        appendMany(cluster.leader()).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "it says so");
        free(full);
        allHaveTheSame(cluster);
    }

    @Test
    void aLeaderHandsOverToAMemberThatHasRoom() {
        SimulatedCluster cluster = cluster(3);
        Machine full = cluster.leader();
        long term = status(full).term();
        fill(full);
        appendMany(full).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "it says so");
        cluster.await(SimulatedCluster.append(full, "commits without it"));
        cluster.runUntil(() -> !leads(full) && status(full).leader().isPresent(), 3_000, "somebody else leads");
        assertThat(status(full).term()).isEqualTo(term + 1);
        appendMany(full).forEach(cluster::await);
        free(full);
        allHaveTheSame(cluster);
    }

    /** The first attempts come to nothing, since whoever should lead can't store all of the log either. */
    @Test
    void aLeaderThatTakesNothingMoreHandsOverAsSoonAsSomebodyElseHasRoom() {
        SimulatedCluster cluster =
                SimulatedCluster.withUncommitted(3, 1, Raft.options().segmentBytes(SEGMENT_BYTES), 32 << 10);
        Machine full = cluster.leader();
        List<Machine> others = cluster.othersThan(full);
        fill(full);
        others.forEach(other -> other.disk().setCapacity(other.disk().used() + (40 << 10)));
        List<CompletableFuture<Appended>> appends = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            appends.addAll(appendMany(full));
        }
        cluster.runFor(10_000);
        assertThat(leads(full)).as("nobody else has room").isTrue();
        others.forEach(FullDiskTest::free);
        cluster.runUntil(() -> others.stream().anyMatch(FullDiskTest::leads), 15_000, "somebody else leads");
        appends.forEach(cluster::await);
        free(full);
        allHaveTheSame(cluster);
    }

    @Test
    void aFollowerWithoutRoomKeepsNoMoreInMemoryHoweverOftenLeadersChange() {
        int bytes = 16 << 10;
        SimulatedCluster cluster =
                SimulatedCluster.withUncommitted(3, 1, Raft.options().segmentBytes(SEGMENT_BYTES), bytes);
        Machine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        for (int i = 0; i < 12; i++) {
            Machine leader = cluster.leader();
            Machine next = cluster.othersThan(full, leader).get(0);
            appendMany(leader).forEach(cluster::await);
            cluster.await(SimulatedCluster.member(leader)
                    .transferLeadershipAsync(
                            SimulatedCluster.member(next).self().id()));
        }
        Status status = status(full);
        long inMemory = status.lastIndex() - status.vitals().storage().durableIndex();
        assertThat(inMemory * 100).isBetween(1L, 2L * bytes); // each has 100 bytes and more
        free(full);
        allHaveTheSame(cluster);
    }

    /** A machine without a view: its snapshots are written at once, and wait for the log. */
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

    private static void submitMany(SimulatedCluster cluster, Machine machine) {
        List<CompletableFuture<Long>> results = new ArrayList<>();
        for (int i = 0; i < 4 * MANY; i++) { // a command takes only about 14 bytes on disk
            results.add(SimulatedCluster.member(machine).machine(Padding.TYPE).submitAsync(1L));
        }
        results.forEach(cluster::await);
    }

    @Test
    void anOwnSnapshotDoesNotKeepTheRoomThatTheLogNeeds() {
        SimulatedCluster cluster = SimulatedCluster.of(
                3,
                1,
                Raft.options()
                        .segmentBytes(SEGMENT_BYTES)
                        .machine(Padding.TYPE, Padding::new)
                        .compaction(CompactionPolicy.bySize(SEGMENT_BYTES)));
        Machine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        submitMany(cluster, cluster.leader());
        cluster.runUntil(() -> isFull(full), 5_000, "it says so");
        long durable = status(full).vitals().storage().durableIndex();
        full.disk().setCapacity(full.disk().used() + SEGMENT_BYTES + SEGMENT_BYTES / 4);
        submitMany(cluster, cluster.leader()); // time for another snapshot
        cluster.runUntil(
                () -> status(full).vitals().storage().durableIndex() > durable + 50, 30_000, "the log has the room");
        free(full);
        cluster.runUntil(() -> has(full, status(cluster.leader()).lastIndex()), 30_000, "it has the log");
    }

    @Test
    void aMemberWithoutRoomVotes() {
        SimulatedCluster cluster = cluster(3);
        Machine leader = cluster.leader();
        Machine other = cluster.successorsOf(leader).get(0);
        Machine full = cluster.successorsOf(leader).get(1);
        fill(full);
        appendMany(leader).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "it says so");
        cluster.runFor(2_000); // a member that has just started would miss its turn
        leader.crash();
        cluster.runUntil(() -> leads(other), 10_000, "the other one is elected with its vote");
        CompletableFuture<Appended> append = SimulatedCluster.append(other, "waits for room");
        cluster.runFor(5_000);
        assertThat(append).isNotDone();
        free(full);
        cluster.await(append);
        cluster.up(leader, MemberBootstrap.Intent.RESUME);
        allHaveTheSame(cluster);
    }

    @Test
    void aMemberComesBackWithoutRoom() {
        SimulatedCluster cluster = cluster(3);
        Machine full = cluster.othersThan(cluster.leader()).get(0);
        fill(full);
        appendMany(cluster.leader()).forEach(cluster::await);
        cluster.runUntil(() -> isFull(full), 5_000, "it says so");
        full.crash();
        cluster.up(full, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> isFull(full), 5_000, "it says so again");
        free(full);
        allHaveTheSame(cluster);
    }

    @Test
    void whereNobodyHasRoomAllSayWhyAndGoOnWhenThereIsSome() {
        SimulatedCluster cluster = cluster(3);
        Machine leader = cluster.leader();
        cluster.machines().forEach(FullDiskTest::fill);
        List<CompletableFuture<Appended>> appends = appendMany(leader);
        cluster.runFor(10_000);
        assertThat(cluster.leader()).isSameAs(leader);
        assertThat(status(leader).obstacle()).contains("free space");
        cluster.machines().forEach(FullDiskTest::free);
        appends.forEach(cluster::await);
        cluster.runFor(1_000);
        assertThat(status(leader).obstacle()).isEmpty();
        allHaveTheSame(cluster);
    }
}
