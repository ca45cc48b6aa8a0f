package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Peer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that are all started with the same list of peers. */
@Tag("extended")
final class PeersTest {
    private final SupervisedPeers peers = new SupervisedPeers(3, 1);
    private final SimulatedCluster cluster = peers.cluster;
    private final SimulatedMachine first = peers.machines.get(0);
    private final SimulatedMachine second = peers.machines.get(1);
    private final SimulatedMachine third = peers.machines.get(2);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void emptyPeersFormOneCluster(int count) {
        SupervisedPeers some = new SupervisedPeers(count, count);

        some.runAllUntilFormed();

        assertThat(some.clusters).hasSize(1);
        assertThat(some.cluster.await(append(some.machines.get(0), "x")).index())
                .isPositive();
    }

    @Test
    void aMajorityOfEmptyPeersWaitsForTheLastOne() {
        peers.run(first);
        peers.run(second);
        cluster.runFor(120_000);

        assertThat(peers.machines).noneMatch(peers::hasData);
        peers.runAllUntilFormed();
    }

    @Test
    void peersWithDifferentOptionsWriteNothing() {
        peers.configure(third, options -> options.electionTimeout(Duration.ofSeconds(2)));
        peers.machines.forEach(peers::run);
        cluster.runFor(30_000);

        assertThat(peers.machines).noneMatch(peers::hasData);
    }

    @Test
    void peersWithDifferentListsWriteNothing() {
        second.tune(options -> options.peers(second.address(), third.address()));
        peers.machines.forEach(peers::run);
        cluster.runFor(30_000);

        assertThat(peers.machines).noneMatch(peers::hasData);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aPeerThatLostItsDiskReplacesItsPredecessor(int number) {
        peers.runAllUntilFormed();
        cluster.await(append(first, "kept"));
        SimulatedMachine lost = peers.machines.get(number);
        Peer predecessor = member(lost).self();

        peers.wipe(lost);
        peers.runAllUntilFormed();

        assertThat(member(lost).self()).isNotEqualTo(predecessor);
        assertThat(peers.clusters).hasSize(1);
        assertThat(cluster.readAll(lost)).anyMatch(entry -> new String(entry.payload(), UTF_8).equals("kept"));
    }

    @Test
    void peersWithDataResume() {
        peers.runAllUntilFormed();
        List<Peer> before = member(first).roster().voters();

        peers.machines.forEach(SimulatedMachine::crash);
        peers.runAllUntilFormed();

        assertThat(member(first).roster().voters()).isEqualTo(before);
    }

    @Test
    void twoEmptyPeersStayEmptyWhetherTheSurvivorIsDownOrHasNoLeader() {
        peers.runAllUntilFormed();
        third.crash();
        peers.wipe(first);
        peers.wipe(second);

        peers.run(first);
        peers.run(second);
        cluster.runFor(30_000);
        peers.run(third);
        cluster.runFor(30_000);

        assertThat(peers.machines).filteredOn(peers::hasData).containsExactly(third);
    }

    @Test
    void anUnlistedMemberJoinsAndKeepsEmptyPeersFromBootstrapping() {
        peers.runAllUntilFormed();
        SimulatedMachine unlisted = cluster.machine(peers);
        peers.configure(unlisted, options -> options);
        peers.run(unlisted);
        cluster.runUntil(unlisted::isReady, 30_000, "the unlisted member is a voter");

        peers.machines.forEach(peers::wipe);
        peers.run(first);
        peers.run(second);
        cluster.runFor(10_000);
        peers.run(third);
        cluster.runFor(120_000);
        assertThat(peers.machines).noneMatch(peers::hasData);

        peers.wipe(unlisted);
        peers.runAllUntilFormed();
    }

    @Test
    void theSeedAcceptsNoWriteUntilASecondPeerHasJoined() {
        peers.machines.forEach(peers::run);
        cluster.runUntil(() -> first.member() != null, 30_000, "the first peer bootstraps");
        second.kill();
        third.kill();
        cluster.runUntil(first::isReady, 30_000, "the seed leads");

        CompletableFuture<Appended> early = append(first, "early");
        cluster.runFor(10_000);
        assertThat(early).isNotDone();
        assertThat(member(first).status().obstacle()).contains("once a second of its peers has joined");

        peers.run(second);
        cluster.runUntil(() -> member(first).roster().voters().size() == 2, 30_000, "the second peer is a voter");
        cluster.runFor(200);
        assertThat(early).as("the append is retried without back-off").isCompleted();
    }

    @Test
    void theSeedAcceptsNoWriteAfterRemovingAPeerThatNeverVoted() {
        peers.machines.forEach(peers::run);
        cluster.runUntil(() -> first.member() != null, 30_000, "the first peer bootstraps");
        third.kill();
        cluster.runUntil(() -> !member(first).roster().learners().isEmpty(), 30_000, "the second peer is a learner");
        peers.wipe(second);
        cluster.await(member(first)
                .removeAsync(member(first).roster().learners().get(0).id()));

        CompletableFuture<Appended> early = append(first, "early");
        cluster.runFor(10_000);
        assertThat(early).isNotDone();

        peers.run(second);
        assertThat(cluster.await(early).index()).isPositive();
    }

    /** A member with data starts as for a join, and the launcher abandons a join when its thread is interrupted. */
    @Test
    void aResumedVoterStaysInTheClusterWhenItsStartIsAbandoned() {
        peers.runAllUntilFormed();
        third.crash();
        peers.runAllUntilFormed();

        assertThat(cluster.await(member(third).abandonJoin())).isFalse();

        cluster.runFor(10_000);
        assertThat(peers.isFormed()).isTrue();
    }

    @Test
    void aClusterThatShrankToOneVoterAcceptsWrites() {
        peers.runAllUntilFormed();
        cluster.await(member(third).leaveAsync());
        cluster.await(member(second).leaveAsync());

        assertThat(cluster.await(append(first, "alone")).index()).isPositive();

        first.crash();
        peers.run(first);
        cluster.runUntil(first::isReady, 30_000, "the last voter resumes");
        assertThat(cluster.await(append(first, "resumed")).index()).isPositive();
    }

    @Test
    void peersThatGrantClientsNothingFormOneCluster() {
        for (SimulatedMachine peer : peers.machines) {
            peers.configure(peer, options -> options.authorizer((principal, role, group, machine) -> false));
        }

        peers.runAllUntilFormed();

        assertThat(peers.clusters).hasSize(1);
    }
}
