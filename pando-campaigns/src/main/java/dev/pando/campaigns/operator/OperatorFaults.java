package dev.pando.campaigns.operator;

import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.fault.FaultListener;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.fault.Injection;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.List;

/**
 * Injects the planned faults of a simulation with an operator. The plan of such a run lists disasters and the
 * operator's actions as faults. This class passes those to the {@link Operator}, and leaves ordinary process and
 * network faults to its superclass. Runs on the simulation's thread.
 */
public final class OperatorFaults extends Faults {
    private static final long RESTART_INTERVAL_NANOS = 250_000_000;

    private final World world;
    private final Operator operator;

    /**
     * The operator of a cluster or a fleet. It must take all choices from the given random source, which belongs to one
     * fault. A failing run can then be shrunk by omitting faults, without changing the random numbers of the others.
     */
    public interface Operator {
        /**
         * Destroys a quorum and begins the recovery. Returns false if that is impossible now.
         *
         * @param lastsNanos how long the lost machines stay away, if they return
         */
        boolean disaster(SeededRandom random, long lastsNanos);

        /** Takes one action. Returns false if the action has no target now. */
        boolean act(SeededRandom random, long lastsNanos);

        /** Returns the machines that are down, and that their supervisor would restart. */
        List<SimulatedMachine> restartable();
    }

    public OperatorFaults(
            World world, FaultTargets targets, FaultListener listener, Plan.Workload workload, Operator operator) {
        // Some faults ask the workload for a large write. The workloads of these runs ignore that.
        super(world, targets, listener, largeWriteBytes -> {}, workload);
        this.world = world;
        this.operator = operator;
        restartPeriodically(RESTART_INTERVAL_NANOS, operator::restartable);
    }

    @Override
    protected boolean inject(Injection injection) {
        return switch (injection.kind()) {
            case DISASTER -> operator.disaster(injection.random(), injection.lastsNanos());
            case OPERATOR_ACTION -> operator.act(injection.random(), injection.lastsNanos());
            default -> injectIntoMachines(injection);
        };
    }

    @Override
    public void healAll() {
        heal(world.machines());
    }
}
