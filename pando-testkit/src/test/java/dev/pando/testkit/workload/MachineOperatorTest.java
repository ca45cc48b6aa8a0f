package dev.pando.testkit.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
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
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Gives the simulated operator scripted troubles, in a cluster of three voters without other faults. */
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
        SimulatedMachine outvoted = cluster.running().get(2);
        defects.begin(FaultKind.DIVERGENCE, outvoted, /* isFromJoin= */ false, 5 * SECOND);
        world.time().runFor(8 * SECOND);
        mistakes.sendPoison(world.newRandom("poison"), /* ignoredNanos= */ 4 * SECOND);
        world.time().runFor(2 * SECOND);
        assertThat(outvoted.member().status().alarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.OUTVOTED);

        mistakes.memberStarted(outvoted, outvoted.member());
        world.time().runFor(10 * SECOND);

        assertAllServe();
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
