package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.client.ThreadlessClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A consistency level means the same on every path that a read can take. The leader and one follower are partitioned
 * from the other three voters while the leader holds a lease of 855 ms, so each level has a different outcome.
 */
@Tag("extended")
final class ReadConsistencyTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(
            5,
            1,
            Raft.options()
                    .segmentBytes(64 << 10)
                    .electionTimeout(Duration.ofSeconds(1))
                    .machine(SumMachine.TYPE, SumMachine::new));
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);

    enum Route {
        ON_LEADER,
        ON_FOLLOWER,
        CLIENT_OF_LEADER,
        CLIENT_OF_FOLLOWER
    }

    private Function<Consistency, CompletableFuture<Long>> reader(Route route) {
        return switch (route) {
            case ON_LEADER -> level -> SumMachine.on(leader).readAsync(0L, level);
            case ON_FOLLOWER -> level -> SumMachine.on(follower).readAsync(0L, level);
            case CLIENT_OF_LEADER -> clientOf(leader);
            case CLIENT_OF_FOLLOWER -> clientOf(follower);
        };
    }

    private Function<Consistency, CompletableFuture<Long>> clientOf(SimulatedMachine member) {
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) -> clients.add(
                        new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(member.address()))));
        return level -> clients.get(0).read(SumMachine.TYPE, 0L, level);
    }

    private void partitionWithAFreshLease() {
        cluster.await(SumMachine.on(leader).readAsync(0L, Consistency.LEASE));
        List<SimulatedMachine> majority = cluster.othersThan(leader, follower).subList(0, 3);
        cluster.cutOff(leader, majority);
        cluster.cutOff(follower, majority);
    }

    @ParameterizedTest
    @EnumSource
    void linearizableNeedsAQuorumLeaseNeedsALeaseAndLocalNeedsNeither(Route route) {
        Function<Consistency, CompletableFuture<Long>> reader = reader(route);
        cluster.await(SumMachine.on(leader).submitAsync(5L));
        assertThat(cluster.await(reader.apply(Consistency.LINEARIZABLE))).isEqualTo(5);
        partitionWithAFreshLease();

        CompletableFuture<Long> linearizable = reader.apply(Consistency.LINEARIZABLE);
        CompletableFuture<Long> duringLease = reader.apply(Consistency.LEASE);
        cluster.runFor(900);
        CompletableFuture<Long> afterLease = reader.apply(Consistency.LEASE);
        CompletableFuture<Long> local = reader.apply(Consistency.LOCAL);
        cluster.runFor(200);

        assertThat(linearizable).isNotDone();
        assertThat(duringLease).isCompletedWithValue(5L);
        assertThat(afterLease).isNotDone();
        assertThat(local).isCompletedWithValue(5L);
    }

    @ParameterizedTest
    @EnumSource
    void concurrentReadsEachKeepTheirOwnConsistency(Route route) {
        Function<Consistency, CompletableFuture<Long>> reader = reader(route);
        cluster.await(reader.apply(Consistency.LINEARIZABLE));
        partitionWithAFreshLease();

        List<CompletableFuture<Long>> lease = new ArrayList<>();
        List<CompletableFuture<Long>> linearizable = new ArrayList<>();
        for (int i = 0; i < 8; i++) { // more than may be in flight, so that some are batched
            lease.add(reader.apply(Consistency.LEASE));
            linearizable.add(reader.apply(Consistency.LINEARIZABLE));
        }
        cluster.runFor(200);

        assertThat(lease).allSatisfy(read -> assertThat(read).isCompletedWithValue(0L));
        assertThat(linearizable).noneMatch(CompletableFuture::isDone);
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_LEADER", "ON_FOLLOWER"})
    void aBarrierNeedsAQuorum(Route route) {
        partitionWithAFreshLease();

        CompletableFuture<Long> barrier = SimulatedCluster.member(route == Route.ON_LEADER ? leader : follower)
                .sync()
                .barrierAsync();
        cluster.runFor(500);

        assertThat(barrier).isNotDone();
        cluster.network().healAll();
        assertThat(cluster.await(barrier)).isPositive();
    }
}
