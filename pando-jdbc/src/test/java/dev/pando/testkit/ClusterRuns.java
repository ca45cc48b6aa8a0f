package dev.pando.testkit;

import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.workload.ApplicationLoad;
import dev.pando.testkit.workload.Load;

/** Starts the simulator's run of one cluster, which is visible only in the testkit's package. */
public final class ClusterRuns {
    private ClusterRuns() {}

    public static SimulationResult run(SimulationOptions options, long seed, Application.Factory application) {
        Load.Factory load = (world, cluster, history, plan, onViolation) ->
                new ApplicationLoad(world, cluster, history, plan, onViolation, application);
        return new ClusterRun(options, seed, Trace.NONE, load).run();
    }
}
