package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members with different election timeouts, as during a rolling restart that changes the option. */
@Tag("extended")
final class RollingElectionTimeoutTest {
    private static UnaryOperator<RaftOptions> timeout(int millis) {
        return options -> options.electionTimeout(Duration.ofMillis(millis));
    }

    private static SimulatedCluster cluster(int timeoutMs) {
        RaftOptions options = Raft.options().segmentBytes(64 << 10).machine(SumMachine.TYPE, SumMachine::new);
        return SimulatedCluster.of(3, 1, timeout(timeoutMs).apply(options));
    }

    private static void awaitLeaderAmong(SimulatedCluster cluster, List<SimulatedMachine> machines, long withinMs) {
        cluster.runUntil(() -> machines.stream().anyMatch(SimulatedCluster::leads), withinMs, "a leader is elected");
    }

    @ParameterizedTest
    @CsvSource({"1000, 10000", "10000, 500", "300, 310"})
    void everyLeaderKeepsItsFollowersReadyAtEachStep(int fromMs, int toMs) {
        SimulatedCluster cluster = cluster(fromMs);
        List<SimulatedMachine> members = List.copyOf(cluster.machines());
        long sum = 0;

        for (SimulatedMachine restarted : members) {
            cluster.restart(restarted, timeout(toMs));
            cluster.await(SumMachine.on(restarted).submitAsync(0L));
            for (SimulatedMachine leader : members) {
                cluster.await(member(leader)
                        .transferLeadershipAsync(member(leader).self().id()));
                cluster.runFor(Math.max(fromMs, toMs) / 2);
                long term = member(leader).status().term();
                for (int i = 0; i < 20; i++) {
                    cluster.runFor(Math.max(fromMs, toMs) / 7);
                    assertThat(members)
                            .allMatch(machine -> member(machine).readiness().isReady());
                }
                sum++;
                assertThat(cluster.await(SumMachine.on(restarted).submitAsync(1L)))
                        .isEqualTo(sum);
                assertThat(member(leader).status().term()).isEqualTo(term);
            }
        }
    }

    @Test
    void followersWaitForTheLongerTimeoutOfTheirLeader() {
        SimulatedCluster cluster = cluster(10_000);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> followers = cluster.othersThan(leader);
        followers.forEach(follower -> cluster.restart(follower, timeout(500)));
        cluster.runFor(30_000);

        cluster.cutOff(leader, followers);
        cluster.runFor(8_500);

        assertThat(followers).noneMatch(SimulatedCluster::leads);
        awaitLeaderAmong(cluster, followers, 10_000);
    }

    @Test
    void restartWithAShorterTimeoutDoesNotEndALease() {
        SimulatedCluster cluster = cluster(10_000);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> followers = cluster.othersThan(leader);
        cluster.await(SumMachine.on(leader).readAsync(0L, Consistency.LEASE));
        cluster.cutOff(leader, followers);

        for (SimulatedMachine follower : followers) {
            follower.kill();
            follower.tune(timeout(500));
            assertThat(follower.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        }
        for (int i = 0; i < 120; i++) {
            CompletableFuture<Long> unused = SumMachine.on(leader).readAsync(0L, Consistency.LEASE);
            cluster.runFor(100);
        }

        assertThat(cluster.readsByLease()).isGreaterThan(50);
        assertThat(cluster.readsByLeaseTooLate()).isEmpty();
        assertThat(followers).anyMatch(SimulatedCluster::leads);
    }

    @Test
    void leaseLastsOnlyAsLongAsTheShortestTimeout() {
        SimulatedCluster cluster = cluster(10_000);
        SimulatedMachine leader = cluster.leader();
        cluster.restart(cluster.othersThan(leader).get(0), timeout(500));
        cluster.runFor(1_000);
        cluster.await(SumMachine.on(leader).readAsync(0L, Consistency.LEASE));
        cluster.cutOff(leader, cluster.othersThan(leader));

        cluster.runFor(500);
        CompletableFuture<Long> late = SumMachine.on(leader).readAsync(0L, Consistency.LEASE);
        cluster.runFor(100);

        assertThat(late).isNotDone();
    }

    @Test
    void shorterTimeoutAppliesOnceEveryMemberHasIt() {
        SimulatedCluster cluster = cluster(10_000);
        List<SimulatedMachine> members = List.copyOf(cluster.machines());
        members.forEach(machine -> cluster.restart(machine, timeout(500)));
        cluster.runFor(25_000);
        members.forEach(machine -> cluster.restart(machine, timeout(500)));
        cluster.runFor(2_000);

        SimulatedMachine leader = cluster.leader();
        cluster.cutOff(leader, cluster.othersThan(leader));

        awaitLeaderAmong(cluster, cluster.othersThan(leader), 1_000);
    }
}
