package dev.pando.cli.lab.sim;

import dev.pando.cli.support.PandoFacade;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.trace.Trace;
import java.util.TreeMap;

/** Wraps the testkit's simulator so that it never throws. Thread-safe. */
record Simulator(PandoFacade library) {

    /** Runs one seed. A crash of the simulator itself is reported as a violation, so that it can be replayed too. */
    SimulationResult run(SimulationOptions options, long seed, Trace trace) {
        try {
            return library.simulate(options, seed, trace);
        } catch (RuntimeException | Error e) {
            Violation violation = new Violation("simulator", "the simulator itself failed with " + e, e);
            return new SimulationResult(
                    seed, violation, options.minMembers(), 0, 0, 0, 0, new TreeMap<>(), new TreeMap<>(), 0);
        }
    }
}
