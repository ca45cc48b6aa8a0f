package dev.pando.campaigns.disaster;

import dev.pando.campaigns.operator.OperatorFaults;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.run.Run;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulation of disaster recovery for a fleet: a set of hosts that manage many Raft groups together. This class
 * adapts {@link FleetSimulation} to the phases of a {@link Run}, on the simulation's thread.
 *
 * <p>The simulated operator may restore old copies of disks. Raft assumes that this never happens, so these runs do not
 * check Raft's invariants.
 */
public final class FleetOperatorRun extends Run {
    /** What an event that concerns no single machine adds to the fingerprint. */
    private static final int NO_MACHINE = -1;

    private final FleetSimulation fleet;
    private final OperatorFaults faults;
    private final int maxOperations;

    public FleetOperatorRun(SimulationOptions options, long seed, Trace trace) {
        super(options, seed, trace);
        fleet = new FleetSimulation(world, options.groups(), reached, new Events());
        faults = new OperatorFaults(world, fleet.targets(), reporter, plan.workload(), fleet);
        maxOperations = options.plan().operations();
    }

    @Override
    protected void start() {
        fleet.start(plan.members());
    }

    @Override
    protected void runWorkload() {
        fleet.runWorkload(maxOperations, plan.faultNanos());
    }

    @Override
    protected void heal() {
        reporter.happened(null, "all faults end");
        faults.healAll();
        fleet.settle();
    }

    @Override
    protected void verify() {
        fleet.verify();
    }

    @Override
    protected Faults faults() {
        return faults;
    }

    @Override
    protected Stream<LocalMember> correctMembers() {
        return fleet.membersWithoutForkedLogs();
    }

    @Override
    protected List<String> stopsWithoutCause() {
        return fleet.stopsWithoutCause();
    }

    @Override
    protected long completedOperations() {
        return fleet.completedOperations();
    }

    private final class Events implements FleetListener {
        @Override
        public void machineAdded(SimulatedMachine machine) {
            reporter.machine(machine);
        }

        @Override
        public void happened(@Nullable SimulatedMachine machine, String event) {
            reporter.happened(machine, event);
            fingerprint(machine == null ? NO_MACHINE : machine.number());
        }
    }
}
