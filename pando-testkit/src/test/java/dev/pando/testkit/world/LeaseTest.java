package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.testing.MemoryOptions;
import dev.pando.transport.testing.PacketFaults;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that rely on the leader's lease (§6.4.1). The election timeout is one second, and the lease 855 ms. */
@Tag("extended")
final class LeaseTest {
    private static final long MILLI = 1_000_000;

    private static SimulatedCluster cluster(long seed) {
        return cluster(3, seed);
    }

    private static SimulatedCluster cluster(int voters, long seed) {
        return SimulatedCluster.of(
                voters,
                seed,
                Raft.options()
                        .segmentBytes(256 << 10)
                        .electionTimeout(Duration.ofSeconds(1))
                        .machine(SumMachine.TYPE, SumMachine::new),
                MemoryOptions.defaults().withDelays(2 * MILLI, 4 * MILLI));
    }

    private static CompletableFuture<Long> read(SimulatedMachine on, Consistency consistency) {
        return SumMachine.on(on).readAsync(0L, consistency);
    }

    /** Ignores the results, because the cluster fixture records each read that is served by lease. */
    private static void readsEvery10Ms(SimulatedCluster cluster, SimulatedMachine leader, int times) {
        for (int i = 0; i < times; i++) {
            CompletableFuture<Long> unused = read(leader, Consistency.LEASE);
            cluster.runFor(10);
        }
    }

    @Test
    void partitionedLeaderServesLeaseReadsOnlyUntilTheLeaseExpires() {
        SimulatedCluster cluster = cluster(1);
        SimulatedMachine leader = cluster.leader();
        cluster.await(SumMachine.on(leader).submitAsync(5L));
        assertThat(cluster.await(read(leader, Consistency.LEASE))).isEqualTo(5);
        assertThat(cluster.readsByLease()).isZero(); // there was no lease yet
        cluster.cutOff(leader, cluster.othersThan(leader));
        CompletableFuture<Long> linearizable = read(leader, Consistency.LINEARIZABLE);
        for (int i = 1; i <= 8; i++) {
            cluster.runFor(90);
            CompletableFuture<Long> byLease = read(leader, Consistency.LEASE);
            cluster.runFor(10);
            assertThat(byLease).isCompletedWithValue(5L);
            assertThat(cluster.readsByLease()).isEqualTo(i);
        }
        cluster.runFor(100);
        CompletableFuture<Long> late = read(leader, Consistency.LEASE);
        cluster.runFor(3_000);
        assertThat(linearizable).isNotDone();
        assertThat(late).isNotDone();
        assertThat(cluster.readsByLease()).isEqualTo(8);
        cluster.network().healAll();
        assertThat(cluster.await(late)).isEqualTo(5);
    }

    @Test
    void followerReadsUseTheLeadersLeaseWithoutWaitingForRenewals() {
        SimulatedCluster cluster = cluster(5, 2); // with three voters, the request itself confirms the leadership
        SimulatedMachine follower = cluster.othersThan(cluster.leader()).get(0);
        cluster.await(read(follower, Consistency.LEASE));
        for (int i = 1; i <= 100; i++) {
            cluster.runFor(100);
            cluster.await(read(follower, Consistency.LEASE));
            assertThat(cluster.readsByLease()).isEqualTo(i);
        }
    }

    /** S20: a late response confirms the leadership only as of the time of its request. */
    @Test
    void leaseStartsWhenItsRequestIsSent() {
        for (long seed = 1; seed <= 6; seed++) {
            SimulatedCluster cluster = cluster(seed);
            SimulatedMachine leader = cluster.leader();
            CompletableFuture<Long> first = read(leader, Consistency.LEASE);
            cluster.runFor(1); // the round is in flight, and its responses will be late
            cluster.network().packetFaults(new PacketFaults(0, 0, 0, 200));
            cluster.runFor(5);
            cluster.othersThan(leader).forEach(other -> cluster.network().cut(leader.host(), other.host()));
            cluster.network().packetFaults(PacketFaults.NONE);
            cluster.runFor(840);
            assertThat(first).isDone();
            assertThat(cluster.readsByLease()).isZero();
            readsEvery10Ms(cluster, leader, 100);
            assertThat(cluster.readsByLease()).isBetween(0, 2);
            assertThat(cluster.readsByLeaseTooLate()).as("seed %s", seed).isEmpty();
        }
    }

    /** S20: the leader's clock runs 5% slow, and the followers' clocks run 5% fast. */
    @Test
    void leaseToleratesTenPercentClockDrift() {
        for (long seed = 1; seed <= 12; seed++) {
            SimulatedCluster cluster = cluster(seed);
            SimulatedMachine leader = cluster.leader();
            List<SimulatedMachine> others = cluster.othersThan(leader);
            leader.runClockAt(0.95);
            others.forEach(other -> other.runClockAt(1.05));
            cluster.await(read(leader, Consistency.LEASE));
            cluster.cutOff(leader, others);
            cluster.runFor(700);
            readsEvery10Ms(cluster, leader, 60);
            assertThat(cluster.readsByLease()).isBetween(17, 21);
            assertThat(cluster.readsByLeaseTooLate()).as("seed %s", seed).isEmpty();
        }
    }

    /** S20: the successor gets votes even from followers that have just received a heartbeat. */
    @Test
    void leadershipTransferEndsTheLease() {
        SimulatedCluster cluster = cluster(1);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine next = cluster.othersThan(leader).get(0);
        cluster.await(read(leader, Consistency.LEASE));
        CompletableFuture<Void> transfer = SimulatedCluster.member(leader)
                .transferLeadershipAsync(SimulatedCluster.member(next).self().id());
        cluster.runFor(1); // the leader has sent the request to campaign
        leader.pauseFor(400 * MILLI);
        cluster.runFor(1);
        CompletableFuture<Long> read = read(leader, Consistency.LEASE);
        cluster.runFor(300);
        assertThat(SimulatedCluster.member(next).status().leader())
                .contains(SimulatedCluster.member(next).self().id());
        cluster.await(read);
        cluster.await(transfer);
        assertThat(cluster.readsByLeaseTooLate()).isEmpty();
    }

    /** S20: the member has forgotten the heartbeat that it received just before its restart. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void restartedMemberElectsNoLeaderWhileTheLeaseLasts(long seed) {
        SimulatedCluster cluster = cluster(seed);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine partitioned = cluster.othersThan(leader).get(0);
        SimulatedMachine restarted = cluster.othersThan(leader, partitioned).get(0);
        cluster.cutOff(partitioned, List.of(leader));
        cluster.runFor(5_000);
        cluster.await(read(leader, Consistency.LEASE));
        cluster.cutOff(leader, List.of(restarted));
        restarted.kill();
        restarted.start(MemberBootstrap.Intent.RESUME, List.of());
        for (int i = 0; i < 85; i++) {
            CompletableFuture<Long> byLease = read(leader, Consistency.LEASE);
            cluster.runFor(10);
            assertThat(byLease).as("after %s ms", 10 * i).isDone();
        }
        assertThat(cluster.readsByLeaseTooLate()).isEmpty();
    }
}
