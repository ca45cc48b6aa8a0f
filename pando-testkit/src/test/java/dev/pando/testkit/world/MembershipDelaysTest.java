package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How long members wait before they remove a member, give up a join, move leadership or bootstrap a cluster.
 *
 * <p>Most tests run until just before a delay ends, check that nothing has happened, and then wait for the event. Peers
 * are members that start with the same list of addresses. Empty peers, which have no data, wait before they bootstrap,
 * because an existing cluster may still connect to them.
 */
@Tag("extended")
final class MembershipDelaysTest {
    private static final long ELECTION_TIMEOUT_MS = 1_000;

    /** Delays count from the last message, which can be a heartbeat interval and a tick earlier than a crash. */
    private static final long TOLERANCE_MS = 200;

    private static final RaftOptions OPTIONS = Raft.options()
            .electionTimeout(Duration.ofMillis(ELECTION_TIMEOUT_MS))
            .segmentBytes(16 << 10);

    @Test
    void unresponsiveMemberIsKeptForTenElectionTimeoutsWhateverTheSetting() {
        SimulatedCluster cluster =
                SimulatedCluster.of(3, /* seed= */ 1, OPTIONS.removeSilentAfter(Duration.ofMillis(1)));
        SimulatedMachine leader = cluster.leader();

        cluster.othersThan(leader).get(0).crash();

        assertRemovalAfter(cluster, leader, 10 * ELECTION_TIMEOUT_MS);
    }

    @Test
    void newLeaderGivesAnUnresponsiveMemberTheWholeTimeAgain() {
        long removeAfterMs = 20_000;
        SimulatedCluster cluster =
                SimulatedCluster.of(3, /* seed= */ 1, OPTIONS.removeSilentAfter(Duration.ofMillis(removeAfterMs)));
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine successor = cluster.othersThan(leader).get(0);
        cluster.othersThan(leader, successor).get(0).crash();
        cluster.runFor(removeAfterMs / 2);

        cluster.await(
                member(leader).transferLeadershipAsync(member(successor).self().id()));

        assertRemovalAfter(cluster, successor, removeAfterMs);
    }

    private static void assertRemovalAfter(SimulatedCluster cluster, SimulatedMachine leader, long delayMs) {
        cluster.runFor(delayMs - TOLERANCE_MS);
        assertThat(cluster.configuration(leader).voters()).hasSize(3);
        cluster.runUntil(() -> cluster.configuration(leader).voters().size() == 2, ELECTION_TIMEOUT_MS, "the removal");
    }

    @Test
    void learnerThatAbandonsItsJoinWaitsTwoElectionTimeoutsForAPromotionInFlight() {
        SimulatedCluster cluster = SimulatedCluster.of(3, /* seed= */ 1, OPTIONS);
        SimulatedMachine joiner = cluster.machine();
        List<SimulatedMachine> voters = cluster.othersThan(joiner);
        joiner.start(Intent.JOIN, List.of(cluster.leader().address()));
        cluster.runUntil(() -> isLearner(cluster, joiner), 10_000, "the joiner is a learner");
        cluster.cutOff(joiner, voters);

        long waitedMs = cluster.millisUntil(member(joiner).abandonJoin());

        assertThat(waitedMs).isBetween(2 * ELECTION_TIMEOUT_MS - TOLERANCE_MS, 2 * ELECTION_TIMEOUT_MS + TOLERANCE_MS);
    }

    private static boolean isLearner(SimulatedCluster cluster, SimulatedMachine machine) {
        return machine.member() != null
                && cluster.configuration(machine)
                        .isLearner(member(machine).self().id());
    }

    @Test
    void newLeaderLeadsForFiveElectionTimeoutsBeforeItYieldsToAPreferredMember() {
        SimulatedCluster cluster = SimulatedCluster.of(3, /* seed= */ 1, OPTIONS);
        SimulatedMachine ordinary = cluster.leader();
        SimulatedMachine preferred = cluster.othersThan(ordinary).get(0);
        cluster.restart(preferred, options -> options.priority(1));
        cluster.runUntil(() -> SimulatedCluster.leads(preferred), 20_000, "the preferred member leads");
        cluster.runFor(ELECTION_TIMEOUT_MS);

        cluster.await(member(preferred)
                .transferLeadershipAsync(member(ordinary).self().id()));
        cluster.runFor(5 * ELECTION_TIMEOUT_MS - TOLERANCE_MS);

        assertThat(cluster.leader()).isEqualTo(ordinary);
        cluster.runUntil(() -> SimulatedCluster.leads(preferred), ELECTION_TIMEOUT_MS, "the transfer");
    }

    @Test
    void emptyPeersBootstrapOnlyAfterTheLastOneHasListenedForTwoAndAHalfElectionTimeouts() {
        SupervisedPeers peers = new SupervisedPeers(2, /* seed= */ 1);
        SimulatedMachine first = peers.machines.get(0);
        peers.run(first);
        peers.cluster.runFor(10_000);

        peers.run(peers.machines.get(1));
        peers.cluster.runFor(5 * ELECTION_TIMEOUT_MS / 2);

        assertThat(peers.hasData(first)).isFalse();
        peers.cluster.runUntil(() -> peers.hasData(first), ELECTION_TIMEOUT_MS, "the bootstrap");
    }

    @Test
    void emptyPeerBootstrapsOnlyTenElectionTimeoutsAfterItsFormerClusterLastDialledIt() {
        SupervisedPeers peers = new SupervisedPeers(1, /* seed= */ 1);
        SimulatedCluster cluster = peers.cluster;
        SimulatedMachine peer = peers.machines.get(0);
        peers.runAllUntilFormed();
        SimulatedMachine survivor = cluster.machine(peers);
        cluster.up(survivor, Intent.JOIN, peer);
        peers.wipe(peer);
        cluster.runFor(5_000);
        peers.run(peer);
        cluster.runFor(15_000);

        peers.wipe(survivor);
        cluster.runFor(9 * ELECTION_TIMEOUT_MS); // the last contact may be an election timeout old

        assertThat(peers.hasData(peer)).isFalse();
        cluster.runUntil(() -> peers.hasData(peer), 5 * ELECTION_TIMEOUT_MS, "the bootstrap");
    }
}
