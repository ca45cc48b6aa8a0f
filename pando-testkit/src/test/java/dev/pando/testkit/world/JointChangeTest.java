package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes of several voters at once, through joint consensus (dissertation §4.3). The prefixes {@code s2_} and
 * {@code s9_} are the ids of safety bugs in other Raft implementations; see {@code docs/internals/testing.md}.
 */
@Tag("extended")
final class JointChangeTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(5, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final List<SimulatedMachine> others = cluster.othersThan(leader);
    private final MemberId firstRemoved = id(others.get(0));
    private final MemberId secondRemoved = id(others.get(1));

    private static MemberId id(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).self().id();
    }

    private void removeTwo() {
        cluster.reconfigure(leader, new Change.Remove(firstRemoved), new Change.Remove(secondRemoved));
        assertThat(cluster.configuration(leader).isJoint()).isTrue();
    }

    /** Runs an action when the leader appends C_new, which follows C_old,new, and before it sends that entry. */
    private void whenFinalConfigurationIsAppended(Runnable action) {
        cluster.whenConfigurationIsAppended(leader, () -> cluster.whenConfigurationIsAppended(leader, action));
    }

    /** Sends the leader a separate request for one of the removals that {@link #removeTwo} has begun. */
    private Requester requestSecondRemovalAgain() {
        Reconfiguration removal = Reconfiguration.of(new Change.Remove(secondRemoved));
        return Requester.sendFrom(cluster.machine(), leader, new Packet.Reconfigure(7, removal, false));
    }

    private static int voterCount(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).roster().voters().size();
    }

    @Test
    void jointConsensusEndsAutomaticallyAndRemovedMembersStop() {
        removeTwo();
        cluster.runUntil(() -> cluster.configuration(leader).voters().size() == 3, 5_000, "joint consensus has ended");
        cluster.runUntil(
                () -> others.subList(0, 2).stream().allMatch(machine -> machine.member() == null),
                20_000,
                "the removed members have stopped");
        assertThat(SimulatedCluster.member(leader).roster().voters()).hasSize(3);
    }

    @Test
    void rosterListsOldAndNewVotersDuringJointConsensus() {
        removeTwo();
        cluster.runUntil(
                () -> cluster.configuration(others.get(3)).isJoint(), 5_000, "a follower has the joint configuration");
        assertThat(SimulatedCluster.member(others.get(3)).roster().voters()).hasSize(5);
    }

    @Test
    void s9_removalIsAcknowledgedOnlyAfterJointConsensusEnds() {
        removeTwo();
        Requester requester = requestSecondRemovalAgain();
        cluster.runUntil(() -> !requester.responses().isEmpty(), 5_000, "a response");
        assertThat(requester.responses())
                .hasSize(1)
                .first()
                .isInstanceOfSatisfying(Packet.Reconfigured.class, removed -> {
                    assertThat(removed.configuration()).isEqualTo(cluster.configuration(leader));
                    assertThat(removed.configuration().contains(secondRemoved)).isFalse();
                });
    }

    @Test
    void s9_removalIsNotAcknowledgedIfOnlyTheJointConfigurationCommits() {
        whenFinalConfigurationIsAppended(() -> cluster.cutOff(leader, others));
        removeTwo();
        Requester requester = requestSecondRemovalAgain();
        cluster.runUntil(() -> !requester.responses().isEmpty(), 20_000, "a response");
        assertThat(requester.responses()).hasSize(1).allMatch(Packet.Refused.class::isInstance);
    }

    @Test
    void s2_newLeaderEndsItsPredecessorsJointConsensus() {
        whenFinalConfigurationIsAppended(leader::crash);
        removeTwo();
        cluster.runUntil(
                () -> others.subList(2, 4).stream().allMatch(machine -> voterCount(machine) == 3),
                20_000,
                "joint consensus has ended");
        assertThat(cluster.configuration(others.get(2)).isJoint()).isFalse();
        cluster.await(SimulatedCluster.append(others.get(3), "served"));
    }
}
