package dev.pando.testkit;

import dev.pando.testkit.run.ClusterRun;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.workload.Load;
import dev.pando.testkit.workload.ProgramLoad;
import java.util.Arrays;
import java.util.List;

/**
 * Runs a whole cluster in one thread on virtual time. The seed determines everything, so the same seed and options
 * always reproduce the same run exactly.
 *
 * @apiNote Application API.
 */
public final class Simulation {
    private Simulation() {}

    /**
     * Returns the names of the rare situations that can occur with this use of the log. A long series of runs should
     * reach each of them; otherwise its coverage is weak.
     */
    public static List<String> situations(LogUse use) {
        return Arrays.stream(Situation.values())
                .filter(situation -> situation.canOccurWith(use))
                .map(Situation::name)
                .toList();
    }

    /** Like {@link #situations(LogUse)}, for runs with these options, which may have groups. */
    public static List<String> situations(SimulationOptions options) {
        if (options.faultyApps()) {
            return Arrays.stream(Situation.values())
                    .filter(situation -> situation.isGoalWithFaultyApps(options.witnesses() > 0))
                    .map(Situation::name)
                    .toList();
        }
        if (options.witnesses() > 0) {
            return Arrays.stream(Situation.values())
                    .filter(situation -> situation.isGoalWithWitnesses(options.logUse(), options.operator()))
                    .map(Situation::name)
                    .toList();
        }
        if (options.operator()) {
            return Arrays.stream(Situation.values())
                    .filter(situation -> situation.isGoalWithOperator(options.groups() > 0))
                    .map(Situation::name)
                    .toList();
        }
        return options.groups() == 0
                ? situations(options.logUse())
                : Arrays.stream(Situation.values())
                        .filter(situation -> situation.isGoalWithGroups(options.standalone()))
                        .map(Situation::name)
                        .toList();
    }

    /**
     * Runs one seed. A failed check is reported in {@link SimulationResult#violation}, never thrown.
     *
     * @throws IllegalArgumentException if the options have groups or an operator, which only {@code pando sim} runs
     */
    public static SimulationResult run(SimulationOptions options, long seed) {
        return run(options, seed, Trace.NONE);
    }

    /** Like {@link #run(SimulationOptions, long)}, and reports every event to {@code trace}. */
    public static SimulationResult run(SimulationOptions options, long seed, Trace trace) {
        return new ClusterRun(options, seed, trace, null).run();
    }

    /**
     * Like {@link #run(SimulationOptions, long, Trace)}, but runs your application on every machine instead of the
     * built-in map and its clients.
     *
     * @throws IllegalArgumentException if the options have groups or an operator
     */
    public static SimulationResult run(SimulationOptions options, long seed, Trace trace, ProgramUnderTest<?> program) {
        Load.Factory load = (world, cluster, history, plan, onViolation) ->
                new ProgramLoad<>(world, cluster, plan, options.plan().operations(), program);
        return new ClusterRun(options, seed, trace, load).run();
    }
}
