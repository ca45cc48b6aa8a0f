package dev.pando.campaigns;

import dev.pando.campaigns.disaster.FleetOperatorRun;
import dev.pando.campaigns.faulty.FaultyAppsRun;
import dev.pando.campaigns.hosts.HostRun;
import dev.pando.campaigns.recovery.ClusterOperatorRun;
import dev.pando.testkit.Simulation;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.run.ClusterRun;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.workload.ApplicationLoad;
import dev.pando.testkit.workload.Load;

/** Runs a seed in any simulator mode, including those that {@link Simulation} lacks: groups and an operator. */
public final class Campaigns {
    private Campaigns() {}

    /** Runs one seed. A failed check is reported in {@link SimulationResult#violation}, never thrown. */
    public static SimulationResult run(SimulationOptions options, long seed) {
        return run(options, seed, Trace.NONE);
    }

    /** Like {@link #run(SimulationOptions, long)}, and reports every event to {@code trace}. */
    public static SimulationResult run(SimulationOptions options, long seed, Trace trace) {
        if (options.faultyApps()) {
            return new FaultyAppsRun(options, seed, trace).run();
        }
        if (options.operator()) {
            return options.groups() > 0
                    ? new FleetOperatorRun(options, seed, trace).run()
                    : new ClusterOperatorRun(options, seed, trace).run();
        }
        if (options.groups() > 0) {
            return new HostRun(options, seed, trace, /* factory= */ null).run();
        }
        return Simulation.run(options, seed, trace);
    }

    /** Runs one seed with an application of Pando's own tests, on a cluster or on hosts. */
    public static SimulationResult runApplication(
            SimulationOptions options, long seed, Application.Factory application) {
        if (options.groups() > 0) {
            return new HostRun(options, seed, Trace.NONE, application).run();
        }
        Load.Factory load = (world, cluster, history, plan, onViolation) ->
                new ApplicationLoad(world, cluster, history, plan, onViolation, application);
        return new ClusterRun(options, seed, Trace.NONE, load).run();
    }
}
