package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A leader crashes during a membership change, and the next leader completes the change. */
final class ChangeAcrossLeadersTest {
    @Test
    void s6_newLeaderReplicatesToALearnerOfAnUncommittedConfiguration() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine oldLeader = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(oldLeader);
        boolean[] isAppended = {false};
        cluster.whenConfigurationIsAppended(others.get(0), () -> isAppended[0] = true);
        SimulatedMachine joiner = cluster.machine();
        joiner.start(
                MemberBootstrap.Intent.JOIN,
                List.of(oldLeader.address(), others.get(0).address()));
        cluster.runUntil(() -> isAppended[0], 10_000, "the learner is in a follower's log");
        oldLeader.crash();
        cluster.runUntil(joiner::isReady, 60_000, "the joiner is a voter");
        assertThat(SimulatedCluster.member(joiner).roster().voters()).hasSize(4);
    }

    @Test
    void s8_learnerVotesBeforeItLearnsOfItsPromotion() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1);
        SimulatedMachine oldLeader = cluster.leader();
        SimulatedMachine follower = cluster.othersThan(oldLeader).get(0);
        SimulatedMachine joiner = cluster.machine();
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(oldLeader.address()));
        cluster.runUntil(
                () -> joiner.member() != null
                        && !SimulatedCluster.member(joiner).roster().learners().isEmpty(),
                10_000,
                "the joiner knows that it is a learner");
        cluster.whenConfigurationIsAppended(oldLeader, () -> cluster.network().cut(oldLeader.host(), joiner.host()));
        cluster.runUntil(
                () -> SimulatedCluster.member(follower).roster().voters().size() == 3,
                10_000,
                "the follower has committed the promotion");
        assertThat(SimulatedCluster.member(joiner).roster().learners()).hasSize(1);
        oldLeader.crash();

        CompletableFuture<Appended> append = SimulatedCluster.append(follower, "elected by the joiner");
        cluster.runUntil(append::isDone, 20_000, "the follower is elected");
        assertThat(append).isCompleted();
    }

    /**
     * Until the change commits, the replaced member is neither in the next leader's configuration nor known as removed.
     */
    @Test
    void replacementKeepsRetryingWhileItsChangeIsUncommitted() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine oldLeader = cluster.leader();
        SimulatedMachine lost = cluster.othersThan(oldLeader).get(0);
        SimulatedMachine other = cluster.othersThan(oldLeader).get(1);
        MemberId lostId = SimulatedCluster.member(lost).self().id();
        lost.crash();
        cluster.runFor(3_000);
        boolean[] isAppended = {false};
        cluster.whenConfigurationIsAppended(other, () -> isAppended[0] = true);
        SimulatedMachine joiner = cluster.machine();
        joiner.start(
                MemberBootstrap.Intent.JOIN,
                new Admission(List.of(oldLeader.address(), other.address()), false, lostId));
        cluster.runUntil(() -> isAppended[0], 10_000, "the change is in a follower's log");
        oldLeader.crash();
        oldLeader.start(MemberBootstrap.Intent.RESUME, List.of());
        List<SimulatedMachine> voters = List.of(oldLeader, other);
        cluster.runUntil(() -> voters.stream().anyMatch(SimulatedCluster::leads), 20_000, "a remaining voter leads");
        voters.forEach(machine -> machine.stallDiskFor(3_000_000_000L));
        cluster.runUntil(joiner::isReady, 60_000, "the joiner is a voter");
        assertThat(SimulatedCluster.member(joiner).roster().voters()).hasSize(3);
    }
}
