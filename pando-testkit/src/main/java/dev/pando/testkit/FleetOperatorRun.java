package dev.pando.testkit;

import dev.pando.testkit.disaster.FleetSimulation;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.fault.OperatorFaults;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.world.SimulatedMachine;
import org.jspecify.annotations.Nullable;

/** A run of a fleet with a simulated operator. Disks go back in time here, so Raft's invariants are not checked. */
final class FleetOperatorRun extends Run {
    private final FleetSimulation fleet;
    private final OperatorFaults faults;
    private final int maxOperations;

    FleetOperatorRun(SimulationOptions options, long seed, Trace trace) {
        super(options, seed, trace);
        fleet = new FleetSimulation(world, options.groups(), reached, new Events());
        faults = new OperatorFaults(world, fleet.targets(), reporter, plan.workload(), fleet);
        maxOperations = options.plan().operations();
    }

    @Override
    void start() {
        fleet.start(plan.members());
    }

    @Override
    void runWorkload() {
        fleet.runWorkload(maxOperations, plan.faultNanos());
    }

    @Override
    void heal() {
        reporter.happened(null, "all faults end");
        faults.healAll();
        fleet.settle();
    }

    @Override
    void verify() {
        fleet.verify();
    }

    @Override
    Faults faults() {
        return faults;
    }

    @Override
    long completedOperations() {
        return fleet.completedOperations();
    }

    private final class Events implements FleetSimulation.Listener {
        @Override
        public void machineAdded(SimulatedMachine machine) {
            reporter.machine(machine);
        }

        @Override
        public void happened(@Nullable SimulatedMachine machine, String event) {
            reporter.happened(machine, event);
            fingerprint(machine == null ? -1 : machine.number());
        }
    }
}
