package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.transport.testing.MemoryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Failover on closed and refused connections, true or false. The election timeout is one second. */
@Tag("extended")
final class FastFailoverTest {
    private static final long MILLI = 1_000_000;
    private static final int SEEDS = 7;

    /** Small segments, because preallocating large ones would take most of this test's time. */
    private static final RaftOptions OPTIONS =
            Raft.options().electionTimeout(Duration.ofSeconds(1)).segmentBytes(64 << 10);

    /** Returns a cluster whose members have all run for longer than an election timeout. */
    private static SimulatedCluster cluster(int members, long seed) {
        SimulatedCluster cluster = SimulatedCluster.of(
                members,
                seed,
                OPTIONS.machine(SumMachine.TYPE, SumMachine::new),
                MemoryOptions.defaults().withDelays(MILLI / 10, MILLI));
        cluster.machines().forEach(machine -> cluster.await(submit(machine)));
        cluster.runFor(1_500 + cluster.random().nextInt(100));
        return cluster;
    }

    private static CompletableFuture<Long> submit(SimulatedMachine on) {
        return SumMachine.on(on).submitAsync(1L);
    }

    private static CompletableFuture<Long> read(SimulatedMachine on, Consistency consistency) {
        return SumMachine.on(on).readAsync(0L, consistency);
    }

    private static long term(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status().term();
    }

    private static long[] sortedOverSeeds(LongUnaryOperator millis) {
        return LongStream.rangeClosed(1, SEEDS).map(millis).sorted().toArray();
    }

    /** Keeps the leader busy, so that the logs of its followers differ when it fails. */
    private static void load(SimulatedCluster cluster, SimulatedMachine leader) {
        for (int i = 0; i < 10; i++) {
            CompletableFuture<Long> unusedWrite = submit(leader);
            CompletableFuture<Long> unusedRead = read(leader, Consistency.LINEARIZABLE);
            cluster.runFor(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aKilledLeaderIsReplacedInOneElectionWithoutATimeout(int members) {
        long[] millis = sortedOverSeeds(seed -> {
            SimulatedCluster cluster = cluster(members, seed);
            SimulatedMachine leader = cluster.leader();
            SimulatedMachine follower = cluster.othersThan(leader).get(0);
            long term = term(leader);
            load(cluster, leader);
            leader.kill();
            long took = cluster.millisUntil(
                    CompletableFuture.allOf(submit(follower), read(follower, Consistency.LINEARIZABLE)));
            assertThat(term(follower)).as("seed %s", seed).isEqualTo(term + 1);
            return took;
        });
        assertThat(millis[SEEDS / 2]).isLessThan(50);
        assertThat(millis[SEEDS - 1]).isLessThan(members == 3 ? 100 : 400);
    }

    @Test
    void aDeadFirstInTurnCostsOneHeartbeatInterval() {
        SimulatedCluster cluster = cluster(5, 1);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> successors = cluster.successorsOf(leader);
        long term = term(leader);
        successors.get(0).kill();
        leader.kill();

        assertThat(cluster.millisUntil(submit(successors.get(3)))).isLessThan(150);
        assertThat(cluster.leader()).isSameAs(successors.get(1));
        assertThat(term(successors.get(1))).isEqualTo(term + 1);
    }

    @Test
    void anUnresponsiveLeaderIsReplacedJustAfterOneTimeout() {
        long[] millis = sortedOverSeeds(seed -> {
            SimulatedCluster cluster = cluster(3, seed);
            SimulatedMachine leader = cluster.leader();
            load(cluster, leader);
            leader.pauseFor(10_000 * MILLI);
            return cluster.millisUntil(submit(cluster.othersThan(leader).get(0)));
        });
        assertThat(millis[0]).isGreaterThanOrEqualTo(1_000);
        assertThat(millis[SEEDS - 1]).isLessThan(1_150);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 50", "false, true, 50", "true, false, 1150", "false, false, 1200"})
    void aClientFollowsJustAsQuickly(boolean isAtLeader, boolean isKilled, long withinMillis) {
        for (long seed = 1; seed <= 3; seed++) {
            SimulatedCluster cluster = SimulatedCluster.of(
                    3, seed, OPTIONS, MemoryOptions.defaults().withDelays(MILLI / 10, MILLI));
            SimulatedMachine leader = cluster.leader();
            ThreadlessClient client = client(
                    cluster, isAtLeader ? leader : cluster.othersThan(leader).get(0));
            cluster.runFor(1_500 + cluster.random().nextInt(500));
            cluster.await(client.append(new byte[1]));
            if (isKilled) {
                leader.kill();
            } else {
                leader.pauseFor(10_000 * MILLI);
            }
            assertThat(cluster.millisUntil(client.append(new byte[1])))
                    .as("seed %s", seed)
                    .isLessThan(withinMillis);
        }
    }

    private static ThreadlessClient client(SimulatedCluster cluster, SimulatedMachine contact) {
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) -> clients.add(
                        new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(contact.address()))));
        cluster.await(clients.get(0).append(new byte[1]));
        return clients.get(0);
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 200", "3, 0, 3000", "3, 1, 200", "4, 0, 3000", "4, 1, 200", "5, 0, 3000", "5, 1, 3000"})
    void oneFollowersRefusedConnectionsNeverDeposeTheLeader(int members, int down, long forMillis) {
        SimulatedCluster cluster = cluster(members, 1);
        SimulatedMachine leader = cluster.leader();
        long term = term(leader);
        List<SimulatedMachine> successors = cluster.successorsOf(leader);
        successors.subList(0, down).forEach(SimulatedMachine::kill);
        List<SimulatedMachine> followers = successors.subList(down, successors.size());
        for (SimulatedMachine follower : followers) {
            cluster.resetConnections(leader, List.of(follower));
            cluster.runFor(forMillis); // less than a timeout if the leader needs this follower for its quorum
            cluster.allowConnections(leader, List.of(follower));
            cluster.await(submit(follower));
        }
        assertThat(followers).allSatisfy(machine -> assertThat(term(machine)).isEqualTo(term));
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void falseResetsElectNoLeaderWhileALeaseLasts(long seed) {
        SimulatedCluster cluster = cluster(3, seed);
        SimulatedMachine leader = cluster.leader();
        cluster.await(read(leader, Consistency.LEASE));
        cluster.runFor(300);
        cluster.resetConnections(leader, cluster.othersThan(leader));
        CompletableFuture<Long> write = submit(cluster.othersThan(leader).get(0));
        readByLeaseFor(cluster, leader, 850);

        assertThat(cluster.readsByLease()).isGreaterThan(50);
        assertThat(cluster.readsByLeaseTooLate()).isEmpty();
        assertThat(write)
                .as("the followers wait for the lease, not for a whole timeout")
                .isCompletedWithValue(4L);
    }

    @Test
    void aLeaseGrantedByHeartbeatsThatOvertakeALargeEntryIsWaitedOut() {
        SimulatedCluster cluster = cluster(3, 1);
        SimulatedMachine leader = cluster.leader();
        cluster.limitBandwidth(leader, 200 << 10);
        cluster.appendUnchecked(0, new byte[1 << 20]); // takes five seconds to cross the link
        assertThat(cluster.millisUntil(read(leader, Consistency.LEASE))).isLessThan(100);

        cluster.resetConnections(leader, cluster.othersThan(leader));
        readByLeaseFor(cluster, leader, 850);

        assertThat(cluster.readsByLease()).isGreaterThan(50);
        assertThat(cluster.readsByLeaseTooLate()).isEmpty();
    }

    @Test
    void aLinearizableReadGrantsNoLease() {
        SimulatedCluster cluster = cluster(3, 1);
        SimulatedMachine leader = cluster.leader();
        cluster.await(read(leader, Consistency.LINEARIZABLE));
        cluster.resetConnections(leader, cluster.othersThan(leader));
        CompletableFuture<Long> write = submit(cluster.othersThan(leader).get(0));
        readByLeaseFor(cluster, leader, 200);

        assertThat(write).isCompletedWithValue(4L);
        assertThat(cluster.readsByLease()).isZero();
    }

    @Test
    void aLeaseEndsWithItsConfiguration() {
        SimulatedCluster cluster = cluster(3, 1);
        SimulatedMachine leader = cluster.leader();
        cluster.await(read(leader, Consistency.LEASE));
        SimulatedMachine follower = cluster.othersThan(leader).get(0);
        long took = cluster.millisUntil(SimulatedCluster.member(leader)
                .removeAsync(SimulatedCluster.member(follower).self().id()));
        assertThat(took).as("the lease has not expired").isLessThan(400);

        cluster.await(read(leader, Consistency.LEASE));
        assertThat(cluster.readsByLease()).isZero();
        cluster.await(read(leader, Consistency.LEASE));
        assertThat(cluster.readsByLease()).isOne();
    }

    private static void readByLeaseFor(SimulatedCluster cluster, SimulatedMachine leader, int millis) {
        for (int i = 0; i < millis / 10; i++) {
            CompletableFuture<Long> unused = read(leader, Consistency.LEASE);
            cluster.runFor(10);
        }
    }
}
