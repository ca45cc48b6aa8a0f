package dev.pando.testkit.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.MachineHaltedException;
import dev.pando.MemberEvent;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.LogUse;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.plan.PlanGenerator;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyMachine.Action;
import dev.pando.testkit.workload.TallyMachine.Command;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives the simulated operator and its checks scripted troubles, in a cluster of three voters without other faults. */
@Tag("extended")
final class MachineOperatorTest implements Cluster.Host {
    private static final long SECOND = 1_000_000_000;

    private final List<Violation> violations = new ArrayList<>();
    private final Plan plan = PlanGenerator.generate(SimulationOptions.DEFAULT.logUse(LogUse.MACHINES), /* seed= */ 1);
    private final World world = new World(/* seed= */ 1);
    private final SituationCounter reached = new SituationCounter(situation -> {});
    private final ClusterHistory history = new ClusterHistory(violations::add);
    private final Cluster cluster = new Cluster(world, 0, 0, history, this, reached, violations::add);
    private final LocalDefects defects = new LocalDefects(world, cluster, history, reached, violations::add);
    private final Mistakes mistakes = new Mistakes(world, cluster, history, plan, defects, reached, violations::add);
    private final Registrations registrations =
            new Registrations(world, plan.workload(), cluster.disks(), defects, reached, violations::add);

    MachineOperatorTest() {
        cluster.bootstrap();
        cluster.join(/* isReplica= */ false);
        cluster.join(/* isReplica= */ false);
        world.time().runFor(10 * SECOND);
    }

    @Test
    void operatorEndsAHaltWhileItsReplacementWaitsForAHealthyLeader() {
        SimulatedMachine outvoted = outvoteAFollower();
        mistakes.sendPoison(world.newRandom("poison"), /* ignoredNanos= */ 4 * SECOND);
        world.time().runFor(2 * SECOND);
        assertThat(outvoted.member().status().alarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.OUTVOTED);

        mistakes.memberStarted(outvoted, outvoted.member());
        world.time().runFor(10 * SECOND);

        assertAllServe();
    }

    @Test
    void operatorRestartsAMemberWhoseReplacementHasLostItsOnlySource() {
        SimulatedMachine outvoted = outvoteAFollower();
        SimulatedMachine source = cluster.leader();
        SimulatedMachine replacing = beginSlowReplacement(source, outvoted);
        assertThat(cluster.quorumGuard().mayLoseData(source)).isTrue();

        // The poison halts the new member, which could otherwise be promoted and become the source.
        source.member().machine(TallyMachine.FRAGILE).submitAsync(new Command(Action.POISON, 1, /* delayMs= */ 0));
        world.time().runFor(SECOND / 2);
        cluster.replace(source);
        world.time().runFor(10 * SECOND);
        mistakes.memberStarted(outvoted, outvoted.member());
        mistakes.memberStarted(replacing, replacing.member());
        world.time().runFor(SECOND);
        mistakes.memberStarted(replacing, replacing.member()); // the process after the restart
        world.time().runFor(30 * SECOND);

        assertAllServe();
        assertThat(cluster.misplaced()).isNull();
    }

    @Test
    void operatorWaitsForAReplacementWhoseSourceWillReturn() {
        SimulatedMachine outvoted = outvoteAFollower();
        SimulatedMachine source = cluster.leader();
        SimulatedMachine replacing = beginSlowReplacement(source, outvoted);

        source.kill();
        mistakes.memberStarted(replacing, replacing.member());
        world.time().runFor(5 * SECOND);
        cluster.start(source);
        mistakes.memberStarted(outvoted, outvoted.member());
        world.time().runFor(30 * SECOND);

        assertAllServe();
        assertThat(replacing.processes()).isOne();
    }

    @Test
    void haltBecauseOfAnInjectedWriteFailureIsNoViolation() {
        SimulatedMachine host = cluster.running().get(2);
        LocalMember member = host.member();
        member.machine(TallyMachine.FRAGILE).submitAsync(new Command(Action.POISON, 1, /* delayMs= */ 0));
        member.machine(TallyMachine.FRAGILE).submitAsync(new Command(Action.COUNT, 2, /* delayMs= */ 0));
        world.time().runFor(SECOND);

        // After a skip, the member updates its record of applied commands.
        host.stallLogFor(2 * SECOND); // so that the next write is not the log's
        host.disk().failWrite(1);
        cluster.noteFailing(host);
        member.skipAsync(MachineOperator.haltedOn(member).get(0).haltedIndex());
        world.time().runFor(3 * SECOND);

        String halt = MachineOperator.haltedOn(member).get(0).trouble();
        assertThat(halt).contains("record of applied commands");
        mistakes.checkFailure(host, new MachineHaltedException(halt, history.committedIndex()));
        assertThat(violations).isEmpty();
        assertThat(host.member()).isNull();
    }

    @Test
    void sameHaltWithoutAnInjectedFailureIsAViolation() {
        String message = "It is halted, because the record of applied commands could not be written: a bug.";

        mistakes.checkFailure(cluster.leader(), new MachineHaltedException(message, /* index= */ 1));

        assertThat(violations).extracting(Violation::what).containsExactly(HealthyOperations.NAME);
    }

    @Test
    void noChangeMayLeaveOnlyAnOutvotedVoter() {
        Set<SimulatedMachine> others = Set.copyOf(cluster.running().subList(0, 2));
        assertThat(cluster.quorumGuard().mayChange(null, others, List.of())).isTrue();

        outvoteAFollower();

        assertThat(cluster.quorumGuard().mayChange(null, others, List.of())).isFalse();
    }

    @Test
    void lastVoterWithTheRightStateMayNotLoseItsData() {
        SimulatedMachine right = cluster.running().get(0);
        SimulatedMachine outvoted = outvoteAFollower();
        cluster.joinAsWitness();
        world.time().runFor(5 * SECOND);
        assertThat(cluster.quorumGuard().mayLoseData(right)).isTrue();

        cluster.leave(cluster.running().get(1));
        world.time().runFor(5 * SECOND);

        assertThat(cluster.quorumGuard().mayLoseData(outvoted)).isTrue();
        assertThat(cluster.quorumGuard().mayLoseData(right)).isFalse();
    }

    /** Gives a follower wrong results until it is outvoted, and then restarts it without the defect. */
    private SimulatedMachine outvoteAFollower() {
        SimulatedMachine follower = cluster.running().get(2);
        defects.begin(FaultKind.DIVERGENCE, follower, /* isFromJoin= */ false, 5 * SECOND);
        world.time().runFor(8 * SECOND);
        return follower;
    }

    /** Has the operator replace the state of the third voter, which then waits for the leader's snapshot. */
    private SimulatedMachine beginSlowReplacement(SimulatedMachine leader, SimulatedMachine outvoted) {
        SimulatedMachine third = cluster.running().stream()
                .filter(host -> host != leader && host != outvoted)
                .findFirst()
                .orElseThrow();
        leader.stallSnapshotsFor(3 * SECOND);
        defects.replaceState(third.member());
        world.time().runFor(SECOND);
        assertThat(third.member().readiness().state()).isEqualTo(Readiness.State.HALTED);
        return third;
    }

    private void assertAllServe() {
        assertThat(violations).isEmpty();
        assertThat(cluster.running()).hasSize(3).allSatisfy(host -> {
            assertThat(host.member().readiness()).isEqualTo(Readiness.READY);
            assertThat(host.member().status().alarms()).isEmpty();
        });
    }

    @Override
    public RaftOptions options(SimulatedMachine machine, RaftOptions base) {
        return registrations.register(machine, base);
    }

    @Override
    public boolean isExpected(MemberEvent divergence) {
        return defects.explains(divergence);
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {}

    @Override
    public void ended(SimulatedMachine machine) {}

    @Override
    public void stopped(SimulatedMachine machine) {}

    @Override
    public void noted(SimulatedMachine machine, String what) {}
}
