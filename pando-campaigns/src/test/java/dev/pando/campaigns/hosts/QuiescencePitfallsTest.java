package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.QuiescentGroup.NAME;
import static dev.pando.campaigns.hosts.QuiescentGroup.replica;
import static dev.pando.campaigns.hosts.QuiescentGroup.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Readiness;
import dev.pando.Status;
import dev.pando.core.Role;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of hosts, replicas and links while a group is quiescent. Other systems have had each of these bugs. */
@Tag("extended")
final class QuiescencePitfallsTest {
    private final QuiescentGroup group = new QuiescentGroup(3, 1);
    private final HostScenario scenario = group.scenario;
    private final SimulatedHost leader = group.leader;
    private final SimulatedHost follower = group.follower(0);
    private final SimulatedHost other = group.follower(1);

    @Test
    void followersReplaceAKilledLeaderWithoutWaitingForAnElectionTimeout() {
        scenario.runFor(1_000); // until any lease has expired
        leader.kill();

        assertThat(group.millisUntilLeaderAmong(group.followers)).isLessThan(500);
        group.awaitQuiescence(group.followers);
    }

    @Test
    void followersReplaceAPartitionedLeaderAfterOneElectionTimeoutAndItStepsDown() {
        scenario.cutOff(leader);

        assertThat(group.millisUntilLeaderAmong(group.followers)).isBetween(800L, 1_300L);
        scenario.runFor(300);
        assertThat(scenario.core(leader, NAME).role()).isNotEqualTo(Role.LEADER);
        assertThat(replica(leader).readiness().state()).isEqualTo(Readiness.State.NO_QUORUM);
    }

    @Test
    void quiescentFollowersDoNotMissAnElectionAfterSuccessivePartitions() {
        scenario.cutOff(follower);
        scenario.runFor(15_000);
        scenario.append(leader, NAME, "second");
        group.awaitQuiescence(List.of(leader, other));

        scenario.heal();
        scenario.cutOff(leader);

        assertThat(group.millisUntilLeaderAmong(group.followers)).isLessThan(5_000);
        group.awaitQuiescence(group.followers);
        assertThat(scenario.read(follower, NAME)).containsExactly("first", "second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aOneWayPartitionOfTheLeaderLeadsToAnElection(boolean isOutbound) {
        for (SimulatedHost host : group.followers) {
            SimulatedHost from = isOutbound ? leader : host;
            SimulatedHost to = isOutbound ? host : leader;
            scenario.world().network().cut(from.machine().host(), to.machine().host());
        }

        assertThat(group.millisUntilLeaderAmong(group.followers)).isLessThan(3_000);
    }

    @Test
    void quiescentFollowersDoNotMissAHungDisk() {
        leader.machine().stallDiskFor(TimeUnit.SECONDS.toNanos(60));
        scenario.runFor(2_500);
        assertThat(scenario.hosts()).noneMatch(host -> replica(host).isQuiescent());

        scenario.append(follower, NAME, "second");
        scenario.runFor(100);
        scenario.append(follower, NAME, "third"); // shows the leader that the followers commit without it

        assertThat(group.millisUntilLeaderAmong(group.followers)).isLessThan(1_000);
    }

    @Test
    void aReplicaWithAHungDiskStillWakes() {
        follower.machine().stallDiskFor(TimeUnit.SECONDS.toNanos(60));
        scenario.append(leader, NAME, "second");
        scenario.runFor(5_000);

        assertThat(replica(follower).isQuiescent()).isFalse();
        assertThat(statusOf(follower, replica(leader).status()).state()).isEqualTo("stalled");
    }

    @Test
    void aRestartedFollowerLearnsTheCommitIndexBeforeItQuiesces() {
        follower.crash();
        scenario.append(leader, NAME, "second");
        group.awaitQuiescence(List.of(leader, other));

        scenario.restart(follower);
        group.awaitQuiescence(scenario.hosts());

        assertThat(scenario.read(follower, NAME)).containsExactly("first", "second");
        assertThat(replica(follower).readiness()).isEqualTo(Readiness.READY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProposalWakesTheLeaderWithoutATickOrAnElection(boolean isOnLeader) {
        long term = scenario.core(leader, NAME).term();
        scenario.runFor(30_000);

        assertThat(scenario.millisUntil(scenario.appendAsync(isOnLeader ? leader : follower, NAME, "second")))
                .isLessThan(25);

        group.awaitQuiescence(scenario.hosts());
        assertThat(scenario.hosts()).allMatch(host -> scenario.core(host, NAME).term() == term);
    }

    @Test
    void quiescentPeersAreNotReportedAsDown() {
        scenario.runFor(30_000);
        long steps = scenario.steps(NAME);

        for (SimulatedHost host : scenario.hosts()) {
            Status status = scenario.await(replica(host).clusterStatus());
            assertThat(status.members()).map(Status.MemberStatus::state).containsExactly("ok", "ok", "ok");
            assertThat(replica(host).status().spareVoters()).isEqualTo(1);
            assertThat(replica(host).readiness()).isEqualTo(Readiness.READY);
        }

        assertThat(scenario.steps(NAME)).isEqualTo(steps);
    }

    @Test
    void aBriefOutageWakesNoReplica() {
        long steps = scenario.steps(NAME);

        scenario.cutOff(leader);
        scenario.runFor(400);
        scenario.heal();
        scenario.runFor(5_000);

        assertThat(scenario.steps(NAME)).isEqualTo(steps);
    }

    @Test
    void aDeadHostIsReportedButNeitherWakesItsGroupsNorKeepsThemAwake() {
        long messages = scenario.messages(NAME);
        follower.kill();
        scenario.runFor(20_000);

        assertThat(scenario.messages(NAME)).isEqualTo(messages);
        Status.MemberStatus dead = statusOf(follower, replica(leader).status());
        assertThat(dead.state()).isEqualTo("unreachable");
        assertThat(dead.lastContactMs()).isBetween(19_900L, 20_300L);
        assertThat(replica(other).status().spareVoters()).isZero();

        scenario.append(other, NAME, "second");
        group.awaitQuiescence(List.of(leader, other));
        assertThat(group.stepsDuring(20_000)).isZero();
    }

    @Test
    void aFollowerThatWasLostWithoutNoticingIsReportedAsBackWhenItIs() {
        scenario.world()
                .network()
                .cut(follower.machine().host(), leader.machine().host());
        scenario.runFor(1_500);
        assertThat(statusOf(follower, replica(leader).status()).state()).isEqualTo("unreachable");

        scenario.heal();
        scenario.runFor(10_000);

        assertThat(replica(leader).status().members())
                .map(Status.MemberStatus::state)
                .containsOnly("ok");
        assertThat(group.stepsDuring(5_000)).isZero();
    }

    @Test
    void aLiveHostDoesNotHideADeadLeader() {
        scenario.runFor(1_000); // until any lease has expired
        replica(leader).stopAsync(null);

        assertThat(group.millisUntilLeaderAmong(group.followers)).isLessThan(500);
    }

    @Test
    void aLiveHostDoesNotHideAStoppedFollower() {
        replica(follower).stopAsync(null);
        scenario.runFor(1_500);
        assertThat(statusOf(follower, replica(leader).status()).state()).isEqualTo("unreachable");

        replica(other).stopAsync(null);
        scenario.runFor(1_500);

        assertThat(replica(leader).status().canCommit()).isFalse();
    }

    @Test
    void aQuickRestartOfTheLeadersHostIsNoticed() {
        long term = scenario.core(leader, NAME).term();

        scenario.restart(leader);

        assertThat(group.millisUntilLeaderAmong(scenario.hosts())).isLessThan(1_500);
        group.awaitQuiescence(scenario.hosts());
        assertThat(scenario.core(leader, NAME).term()).isGreaterThan(term);
    }

    @Test
    void brokenConnectionsAreReopenedWithoutAnElection() {
        long term = scenario.core(leader, NAME).term();

        scenario.world()
                .network()
                .breakConnections(leader.machine().host(), follower.machine().host());
        scenario.runFor(10_000);

        assertThat(replica(leader).status().members())
                .map(Status.MemberStatus::state)
                .containsOnly("ok");
        assertThat(scenario.core(follower, NAME).term()).isEqualTo(term);
        assertThat(group.stepsDuring(5_000)).isZero();
    }
}
