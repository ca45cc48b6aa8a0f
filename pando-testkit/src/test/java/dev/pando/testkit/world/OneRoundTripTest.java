package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower that is a quorum with the leader reads and commits in one round trip, and all reads stay linearizable. */
@Tag("extended")
final class OneRoundTripTest {
    private static final long ONE_WAY_NANOS = 50_000_000;
    private static final double ROUND_TRIP_MS = 2 * ONE_WAY_NANOS / 1e6;
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private SimulatedCluster cluster;
    private SimulatedMachine leader;
    private SimulatedMachine follower;
    private SimulatedMachine other;

    /** Puts the members far apart, and opens the follower's session. */
    private void use(SimulatedCluster formed) {
        separate(formed);
        cluster.await(add(follower));
    }

    private void separate(SimulatedCluster formed) {
        cluster = formed;
        leader = cluster.leader();
        follower = cluster.othersThan(leader).get(0);
        other = cluster.othersThan(leader).get(1);
        for (SimulatedMachine from : cluster.machines()) {
            cluster.othersThan(from)
                    .forEach(to -> cluster.network().delays(from.host(), to.host(), ONE_WAY_NANOS, ONE_WAY_NANOS));
        }
    }

    private static RaftOptions withSum(RaftOptions options) {
        return options.machine(SumMachine.TYPE, SumMachine::new);
    }

    private static SimulatedCluster cluster(int members) {
        return SimulatedCluster.of(members, 1, withSum(Raft.options()));
    }

    private static CompletableFuture<Long> add(SimulatedMachine machine) {
        return SumMachine.on(machine).submitAsync(1L);
    }

    private double roundTrips(Supplier<CompletableFuture<?>> call) {
        cluster.runFor(500);
        return cluster.millisUntil(call.get()) / ROUND_TRIP_MS;
    }

    private static CompletableFuture<Long> read(SimulatedMachine machine, Consistency consistency) {
        return SumMachine.on(machine).readAsync(0L, consistency);
    }

    private void assertRoundTrips(int expected) {
        assertThat(roundTrips(() -> add(follower))).isBetween(1.0 * expected, expected + 0.3);
        assertThat(roundTrips(() -> read(follower, Consistency.LINEARIZABLE)))
                .isBetween(1.0 * expected, expected + 0.3);
    }

    @Test
    void loneWriteAndReadTakeOneRoundTripWithThreeVoters() {
        use(cluster(3));
        assertRoundTrips(1);
        assertThat(member(leader).status().protocolLevel()).isEqualTo(ProtocolLevel.BASELINE);
    }

    @Test
    void leaderCompactsUpToAnIndexThatOnlyTheFollowerKnowsToBeCommitted() {
        separate(SimulatedCluster.of(3, 1));
        long index =
                cluster.await(SimulatedCluster.append(follower, "acknowledged")).index();
        assertThat(member(leader).status().commitIndex()).isLessThan(index);

        assertThatCode(() -> cluster.await(member(leader).compactAsync(index))).doesNotThrowAnyException();
    }

    @Test
    void readRightAfterTheFollowersOwnWriteTakesOneRoundTrip() {
        use(cluster(3));
        cluster.await(add(follower));
        assertThat(cluster.millisUntil(read(follower, Consistency.LINEARIZABLE)) / ROUND_TRIP_MS)
                .isBetween(1.0, 1.3);
    }

    @Test
    void followersClientWritesAndReadsInOneRoundTrip() {
        use(cluster(3));
        ThreadlessClient client = cluster.clientOf(follower);
        cluster.await(client.submit(SumMachine.TYPE, 1L));
        assertThat(roundTrips(() -> client.submit(SumMachine.TYPE, 1L))).isBetween(1.0, 1.3);
        assertThat(roundTrips(() -> client.read(SumMachine.TYPE, 0L, Consistency.LINEARIZABLE)))
                .isBetween(1.0, 1.3);
    }

    @Test
    void fiveVotersStillTakeTwoRoundTrips() {
        use(cluster(5));
        assertRoundTrips(2);
    }

    @Test
    void onlyTwoMembersOfThisReleaseTakeOneRoundTrip() {
        use(SimulatedCluster.ofPreviousRelease(3, 1, OneRoundTripTest::withSum));
        assertRoundTrips(2);
        upgrade(follower);
        assertRoundTrips(2);
        upgrade(other);
        cluster.await(
                member(leader).transferLeadershipAsync(member(other).self().id()));
        cluster.await(add(follower));
        assertRoundTrips(1);
        follower = leader;
        cluster.await(add(follower));
        assertRoundTrips(2);
    }

    private void upgrade(SimulatedMachine machine) {
        machine.kill();
        machine.setHighestLevel(ProtocolLevel.HIGHEST);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.runFor(2_000);
        cluster.await(add(machine));
    }

    @ParameterizedTest
    @EnumSource(names = {"LINEARIZABLE", "LEASE"})
    void readsElsewhereSeeAWriteThatOnlyTheFollowerKnowsToBeCommitted(Consistency consistency) {
        use(cluster(3));
        cluster.await(read(leader, consistency));
        other.stallLogFor(600_000_000);
        CompletableFuture<Long> write = add(follower);
        cluster.runFor(75);
        cluster.network().cut(follower.host(), leader.host());
        assertThat(cluster.await(write)).isEqualTo(2);
        assertThat(member(leader).status().commitIndex())
                .isLessThan(member(follower).status().commitIndex());

        CompletableFuture<Long> atLeader = read(leader, consistency);
        CompletableFuture<Long> atOther = read(other, consistency);
        assertThat(cluster.await(atLeader)).isEqualTo(2);
        assertThat(cluster.await(atOther)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"LINEARIZABLE", "LEASE"})
    void readsContinueWhileNoFollowerCanSyncAnAnnouncedEntry(Consistency consistency) {
        use(cluster(3));
        cluster.runFor(500);
        follower.stallLogFor(MINUTE_NANOS);
        other.stallLogFor(MINUTE_NANOS);
        CompletableFuture<Long> write = add(follower);
        cluster.runFor(200);
        for (SimulatedMachine machine : cluster.machines()) {
            CompletableFuture<Long> read = read(machine, consistency);
            assertThat(cluster.millisUntil(read)).isLessThan(500);
            assertThat(read).isCompletedWithValue(1L);
        }
        assertThat(write).isNotDone();
    }
}
