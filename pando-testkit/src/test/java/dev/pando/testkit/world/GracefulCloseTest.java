package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClientSession;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.OutcomeUnknownException;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A member or client that stops gracefully finishes its accepted calls, and does not wait when that cannot help. */
@Tag("extended")
final class GracefulCloseTest {
    private static final long ELECTION_TIMEOUT_MS = 1_000;
    private static final int CALLS = 10;

    private final SimulatedCluster cluster = SimulatedCluster.of(
            3,
            1,
            Raft.options()
                    .segmentBytes(64 << 10)
                    .electionTimeout(Duration.ofMillis(ELECTION_TIMEOUT_MS))
                    .machine(SumMachine.TYPE, SumMachine::new));
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);
    private final SimulatedMachine other = cluster.othersThan(leader).get(1);

    enum Role {
        LEADER,
        FOLLOWER,
        READ_REPLICA
    }

    enum Stop {
        CLOSE,
        CLOSE_EPHEMERAL,
        LEAVE
    }

    private SimulatedMachine memberIn(Role role) {
        if (role != Role.READ_REPLICA) {
            return role == Role.LEADER ? leader : follower;
        }
        SimulatedMachine replica = cluster.machine();
        replica.tune(RaftOptions::readReplica);
        cluster.up(replica, MemberBootstrap.Intent.JOIN, leader);
        return replica;
    }

    private static CompletableFuture<Void> stop(SimulatedMachine machine, Stop how) {
        if (how == Stop.LEAVE) {
            return member(machine).leaveAsync();
        }
        member(machine).closeAsync(how == Stop.CLOSE_EPHEMERAL);
        return member(machine).closed();
    }

    private static List<CompletableFuture<Long>> submitMany(Machine<Long, Long> sum) {
        return Stream.generate(() -> sum.submitAsync(1L)).limit(CALLS).toList();
    }

    private void assertSucceeded(List<CompletableFuture<Long>> calls) {
        assertThat(calls.stream().map(cluster::await)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
        assertThat(cluster.await(SumMachine.on(other).readAsync(0L, Consistency.LINEARIZABLE)))
                .isEqualTo(CALLS);
    }

    private void assertNoEffect(CompletableFuture<?> call) {
        assertThat(cluster.failureOf(call))
                .isInstanceOfSatisfying(
                        RaftException.class,
                        e -> assertThat(e.mayHaveTakenEffect()).isFalse());
    }

    private void stallCommits(long millis) {
        cluster.machines().forEach(machine -> machine.stallLogFor(millis * 1_000_000));
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER, CLOSE",
        "LEADER, LEAVE",
        "FOLLOWER, CLOSE",
        "FOLLOWER, CLOSE_EPHEMERAL",
        "FOLLOWER, LEAVE",
        "READ_REPLICA, CLOSE"
    })
    void acceptedCommandsFinishAndLaterOnesHaveNoEffect(Role role, Stop how) {
        SimulatedMachine stopping = memberIn(role);
        Machine<Long, Long> sum = SumMachine.on(stopping);
        cluster.await(sum.submitAsync(0L));
        stallCommits(300);
        List<CompletableFuture<Long>> accepted = submitMany(sum);

        CompletableFuture<Void> stopped = stop(stopping, how);
        cluster.runFor(50);
        CompletableFuture<Long> late = sum.submitAsync(1_000L);
        cluster.await(stopped);

        assertNoEffect(late);
        assertSucceeded(accepted);
    }

    @ParameterizedTest
    @EnumSource
    void acceptedCommandsOfAClientSessionFinishAndLaterOnesHaveNoEffect(Stop how) {
        ClientSession session = cluster.await(member(follower).openClientSession(Duration.ofMinutes(1)));
        Machine<Long, Long> sum = session.machine(SumMachine.TYPE, 1);
        stallCommits(300);
        List<CompletableFuture<Long>> accepted = submitMany(sum);

        CompletableFuture<Void> stopped = stop(follower, how);
        cluster.runFor(50);
        CompletableFuture<Long> late = sum.submitAsync(1_000L);
        cluster.await(stopped);

        assertNoEffect(late);
        assertSucceeded(accepted);
    }

    @Test
    void acceptedReadFinishes() {
        cluster.await(SumMachine.on(leader).submitAsync(7L));
        leader.pauseFor(200_000_000);
        CompletableFuture<Long> read = SumMachine.on(follower).readAsync(0L, Consistency.LINEARIZABLE);

        cluster.await(stop(follower, Stop.CLOSE));

        assertThat(read).isCompletedWithValue(7L);
    }

    @Test
    void closingFollowerFinishesItsCallsThroughTheNextLeader() {
        cluster.await(SumMachine.on(follower).submitAsync(0L));
        List<CompletableFuture<Long>> accepted = submitMany(SumMachine.on(follower));
        leader.kill();

        cluster.await(stop(follower, Stop.CLOSE));
        cluster.up(leader, MemberBootstrap.Intent.RESUME);

        assertSucceeded(accepted);
    }

    /** Cuts off the follower in the middle of a leadership transfer, and waits until it is about to lose readiness. */
    private void stallTransfer() {
        cluster.await(SumMachine.on(follower).submitAsync(0L));
        long term = member(follower).status().term();
        member(leader).transferLeadershipAsync(member(other).self().id());
        cluster.runUntil(() -> member(follower).status().term() > term, 1_000, "the next term");
        cluster.cutOff(follower, cluster.othersThan(follower));
        cluster.runFor(2 * ELECTION_TIMEOUT_MS - 200);
        assertThat(member(follower).readiness().isReady()).isTrue();
    }

    @Test
    void memberThatIsReadyDuringASlowTransferFinishesItsCalls() {
        stallTransfer();
        List<CompletableFuture<Long>> accepted = submitMany(SumMachine.on(follower));

        CompletableFuture<Void> stopped = stop(follower, Stop.CLOSE);
        cluster.runFor(ELECTION_TIMEOUT_MS / 2);
        cluster.network().healAll();
        cluster.await(stopped);

        assertSucceeded(accepted);
    }

    @Test
    void memberThatClosesDuringAFailedTransferWaitsOnlyForAnElection() {
        stallTransfer();
        CompletableFuture<Long> sent = SumMachine.on(follower).submitAsync(1L);

        assertThat(cluster.millisUntil(stop(follower, Stop.CLOSE)))
                .isBetween(2 * ELECTION_TIMEOUT_MS - 100, 2 * ELECTION_TIMEOUT_MS + 100);
        assertThat(cluster.failureOf(sent)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void idleFollowerClosesAtOnce() {
        cluster.await(SumMachine.on(follower).submitAsync(1L));

        assertThat(cluster.millisUntil(stop(follower, Stop.CLOSE))).isLessThan(50);
    }

    @Test
    void memberThatHasLongBeenWithoutAQuorumClosesAtOnce() {
        cluster.await(SumMachine.on(follower).submitAsync(1L));
        cluster.cutOff(follower, cluster.othersThan(follower));
        CompletableFuture<Long> sent = SumMachine.on(follower).submitAsync(1L);
        cluster.runFor(4 * ELECTION_TIMEOUT_MS);

        assertThat(cluster.millisUntil(stop(follower, Stop.CLOSE))).isLessThan(50);
        assertThat(cluster.failureOf(sent)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void memberThatLosesItsQuorumWhileClosingWaitsOnlyForAnElection() {
        cluster.await(SumMachine.on(follower).submitAsync(1L));
        cluster.cutOff(follower, cluster.othersThan(follower));
        CompletableFuture<Long> sent = SumMachine.on(follower).submitAsync(1L);

        assertThat(cluster.millisUntil(stop(follower, Stop.CLOSE)))
                .isBetween(2 * ELECTION_TIMEOUT_MS, 3 * ELECTION_TIMEOUT_MS + 100);
        assertThat(cluster.failureOf(sent)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void memberGivesUpWhenNothingIsCommitted() {
        cluster.await(SumMachine.on(follower).submitAsync(1L));
        cluster.othersThan(follower).forEach(machine -> machine.stallLogFor(60_000_000_000L));
        CompletableFuture<Long> sent = SumMachine.on(follower).submitAsync(1L);

        assertThat(cluster.millisUntil(stop(follower, Stop.CLOSE))).isLessThan(5_100);
        assertThat(cluster.failureOf(sent)).isInstanceOf(OutcomeUnknownException.class);
    }

    private ThreadlessClient clientOf(SimulatedMachine member) {
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) -> clients.add(
                        new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(member.address()))));
        cluster.await(clients.get(0).submit(SumMachine.TYPE, 0L));
        return clients.get(0);
    }

    @Test
    void closingClientReceivesTheResultsOfItsCommandsInFlight() {
        ThreadlessClient client = clientOf(follower);
        stallCommits(300);
        List<CompletableFuture<Long>> sent = Stream.generate(() -> client.submit(SumMachine.TYPE, 1L))
                .limit(CALLS)
                .toList();
        cluster.runFor(50);

        client.close();
        cluster.runFor(50);

        assertNoEffect(client.submit(SumMachine.TYPE, 1_000L));
        assertSucceeded(sent);
    }

    @Test
    void closingClientGivesUpWhenNoResponseArrives() {
        ThreadlessClient client = clientOf(follower);
        stallCommits(60_000);
        CompletableFuture<Long> sent = client.submit(SumMachine.TYPE, 1L);
        cluster.runFor(50);

        client.close();

        CompletableFuture<Throwable> failure = sent.handle((result, thrown) -> thrown);
        assertThat(cluster.millisUntil(failure)).isBetween(2_000L, 2_100L);
        assertThat(failure.join()).isInstanceOf(OutcomeUnknownException.class);
    }
}
