package dev.pando.testkit.fault;

import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.List;

/** The faults of a run with a simulated operator: its actions, and some process and network faults between them. */
public final class OperatorFaults extends Faults {
    private static final long RESTART_INTERVAL_NANOS = 250_000_000;

    private final World world;
    private final Operator operator;

    /** The operator of a cluster or a fleet. It takes all choices from the given random source, so that runs shrink. */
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
        super(world, targets, listener, bytes -> {}, workload);
        this.world = world;
        this.operator = operator;
        restartPeriodically(RESTART_INTERVAL_NANOS, operator::restartable);
    }

    @Override
    boolean inject(Injection injection) {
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
