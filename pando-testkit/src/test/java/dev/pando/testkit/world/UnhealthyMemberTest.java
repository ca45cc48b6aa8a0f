package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.JoinException;
import dev.pando.MachineHaltedException;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member is unhealthy if it cannot apply the log, for example because its state machine throws or has diverged. An
 * unhealthy voter still votes, but serves nothing wrong, and leads only if no other member can. An unhealthy member is
 * not promoted to voter.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
@Tag("extended")
final class UnhealthyMemberTest extends BuildsScenario {

    /** Leaves state machine A with a snapshot and one later command, so that every defect shows. */
    UnhealthyMemberTest() {
        cluster.await(submit(first, A, "1"));
        writeUntilSnapshotsAreDue(2);
        cluster.await(submit(first, A, "2"));
    }

    private void deploy(SimulatedMachine machine, UnaryOperator<RaftOptions> build) {
        cluster.restartWithoutResults(machine, build);
        cluster.runFor(5_000);
    }

    private static String cause(Build build) {
        return build == Build.DIVERGES ? "has diverged" : "a bug";
    }

    private long term() {
        return member(second).term().number();
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS", "DIVERGES", "CANNOT_RESTORE"})
    void unhealthyFollowerIsNotReadyAnswersNoReadAndIsNotSpare(Build build) {
        deploy(third, build);

        assertThat(member(third).readiness().state()).isEqualTo(Readiness.State.HALTED);
        assertThat(member(third).readiness().reason()).contains(cause(build));
        for (Consistency consistency : List.of(Consistency.LINEARIZABLE, Consistency.LEASE)) {
            assertThat(cluster.failureOf(member(third).machine(A).readAsync("", consistency)))
                    .isInstanceOf(MachineHaltedException.class);
        }
        assertThat(member(first).status().spareVoters()).isZero();
        assertThat(cluster.failureOf(member(second).transferLeadershipAsync(id(third))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining(cause(build));

        deploy(third, Build.USUAL);
        if (build == Build.DIVERGES) {
            cluster.await(member(first).replaceStateAsync(id(third)));
            cluster.runFor(1_000);
        }
        assertThat(cluster.await(read(third, A))).isEqualTo("2");
        assertThat(member(first).status().spareVoters()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS", "DIVERGES", "CANNOT_RESTORE"})
    void unhealthyMemberWinsTheElectionIfItMustAndThenTransfersOnce(Build build) {
        deploy(third, options -> build.apply(options).priority(9));
        long initialTerm = term();

        // The second member misses an entry, so only the unhealthy third one can win the next election.
        second.kill();
        cluster.await(submit(first, A, "3"));
        first.kill();
        cluster.up(second, MemberBootstrap.Intent.RESUME);

        assertThat(cluster.await(submit(second, A, "4"))).isEqualTo("4");
        cluster.runFor(20_000);
        assertThat(cluster.leader()).isSameAs(second);
        assertThat(initialTerm).isOne();
        assertThat(term()).as("the term after one election and one transfer").isEqualTo(initialTerm + 2);
    }

    @Test
    void leaderStaysWhenACommandHaltsEveryMemberAndIsSkipped() {
        // One follower stores the command, but learns late that it is committed.
        long delayNanos = Duration.ofMillis(400).toNanos();
        cluster.network().delays(first.host(), third.host(), delayNanos, delayNanos);
        cluster.runFor(2_000);
        long index = haltWithPoison();
        cluster.runFor(10_000);
        cluster.await(member(second).skipAsync(index));
        cluster.runFor(10_000);

        assertThat(term()).isOne();
    }

    @Test
    void leaderWithAFullDiskTransfersToTheHealthyVoter() {
        deploy(second, Build.THROWS);
        first.disk().setCapacity(first.disk().used());
        cluster.await(submit(third, B, "x".repeat(200_000)));
        cluster.runFor(10_000);

        assertThat(member(first).readiness().state()).isEqualTo(Readiness.State.DISK_UNWRITABLE);
        assertThat(cluster.leader()).isSameAs(third);
        assertThat(term()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void transferWithoutATargetChoosesTheHealthyVoter(int unhealthy) {
        deploy(all.get(unhealthy), Build.THROWS);

        cluster.await(member(first).transferLeadershipAsync());

        SimulatedMachine healthy = all.get(unhealthy) == second ? third : second;
        assertThat(cluster.leader()).isSameAs(healthy);
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS", "DIVERGES", "CANNOT_RESTORE"})
    void joinOfAnUnhealthyMemberFailsWithTheCause(Build build) {
        startJoining(build, /* isReplica= */ false);

        assertThat(cluster.await(joinFailure)).isInstanceOf(JoinException.class).hasMessageContaining(cause(build));
        cluster.await(member(first).transferLeadershipAsync());
        cluster.runFor(5_000);
        assertThat(member(first).roster().voters()).hasSize(3);
    }

    @Test
    void joinWaitsForTheEndOfAHaltOnAllMembers() {
        long index = haltWithPoison();
        SimulatedMachine joiner = startJoining(Build.USUAL, /* isReplica= */ false);
        cluster.runFor(5_000);
        assertThat(member(first).roster().voters()).hasSize(3);
        assertThat(member(joiner).lastJoinErrors()).contains("a bug");

        cluster.await(member(first).skipAsync(index));

        cluster.runUntil(joiner::isReady, 5_000, "the join");
    }

    @Test
    void healthyMemberJoinsWithoutWaitingForAPeriodicComparison() {
        SimulatedMachine joiner = startJoining(Build.USUAL, /* isReplica= */ false);

        // The periodic comparison of results runs once a second, so this limit is shorter than its interval.
        cluster.runUntil(joiner::isReady, 700, "the join");
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS", "DIVERGES", "CANNOT_RESTORE"})
    void unhealthyReadReplicaCannotReplaceAVoter(Build build) {
        SimulatedMachine replica = join(build, /* isReplica= */ true);
        Reconfiguration move = Reconfiguration.of(new Change.Promote(id(replica)), new Change.Remove(id(third)));

        assertThat(cluster.failureOf(member(second).reconfigureAsync(move.forced())))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining(cause(build));
        assertThat(cluster.configuration(first).isVoter(id(third))).isTrue();
    }

    @Test
    void lastHealthyVoterCannotLeave() {
        deploy(second, Build.THROWS);
        deploy(third, Build.CANNOT_RESTORE);

        assertThat(cluster.failureOf(member(first).leaveAsync()))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("no healthy voter");
        cluster.await(member(third).leaveAsync());
    }

    @Test
    void divergedMemberServesNeitherItsSnapshotNorABackup() {
        deploy(third, Build.DIVERGES);
        Requester backup = Requester.sendFrom(
                cluster.machine(), third, new Packet.ExportOpen(/* requestId= */ 1, /* forBackup= */ true));
        second.kill();
        cluster.runFor(2_000);
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(Build.USUAL);
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, first);

        assertThat(cluster.sources(joiner)).containsExactly(first);
        assertThat(backup.responses()).first().isInstanceOf(Packet.Refused.class);
    }

    /** With two voters, no majority decides which result is right. */
    @Test
    void twoVotersThatDifferBothKeepServing() {
        cluster.await(member(third).leaveAsync());
        deploy(second, Build.DIVERGES);

        assertThat(member(first).status().vitals().divergedMachines()).isOne();
        assertThat(cluster.await(read(first, A))).isEqualTo("2");
        assertThat(cluster.await(read(second, A))).isEqualTo("3");
    }
}
