package dev.pando.lab.sim;

import dev.pando.campaigns.Campaigns;
import dev.pando.testkit.Simulation;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.trace.Trace;
import java.util.List;
import java.util.TreeMap;

/** The simulator that {@code pando sim} runs. Tests substitute a fake. Thread-safe. */
interface Simulator {
    Simulator TESTKIT = new Simulator() {
        @Override
        public SimulationResult simulate(SimulationOptions options, long seed, Trace trace) {
            return Campaigns.run(options, seed, trace);
        }

        @Override
        public List<String> situations(SimulationOptions options) {
            return Simulation.situations(options);
        }
    };

    /** Runs the simulator with one seed. */
    SimulationResult simulate(SimulationOptions options, long seed, Trace trace);

    /** Returns the coverage goals that a long simulator run must reach, in addition to those named in its results. */
    List<String> situations(SimulationOptions options);

    /** Runs one seed. A crash of the simulator itself is reported as a violation, so that it can be replayed too. */
    default SimulationResult run(SimulationOptions options, long seed, Trace trace) {
        try {
            return simulate(options, seed, trace);
        } catch (RuntimeException | Error e) {
            Violation violation = new Violation("simulator", "the simulator itself failed with " + e, e);
            return new SimulationResult(
                    seed,
                    violation,
                    options.minMembers(),
                    /* virtualNanos= */ 0,
                    /* operations= */ 0,
                    /* leaderChanges= */ 0,
                    /* plannedFaults= */ 0,
                    /* faults= */ new TreeMap<>(),
                    /* reached= */ new TreeMap<>(),
                    /* traceHash= */ 0);
        }
    }
}
