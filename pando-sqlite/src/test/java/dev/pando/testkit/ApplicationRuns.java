package dev.pando.testkit;

import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.workload.ApplicationLoad;
import dev.pando.testkit.workload.Load;

/** Starts the simulator's internal runs, which are visible only in the testkit's package. */
public final class ApplicationRuns {
    private ApplicationRuns() {}

    public static SimulationResult run(SimulationOptions options, long seed, Application.Factory application) {
        if (options.groups() > 0) {
            return new HostRun(options, seed, Trace.NONE, application).run();
        }
        Load.Factory load = (world, cluster, history, plan, onViolation) ->
                new ApplicationLoad(world, cluster, history, plan, onViolation, application);
        return new ClusterRun(options, seed, Trace.NONE, load).run();
    }
}
