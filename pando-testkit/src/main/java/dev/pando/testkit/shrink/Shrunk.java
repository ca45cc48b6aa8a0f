package dev.pando.testkit.shrink;

import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.replay.Replay;
import java.util.List;

/**
 * The smallest failing run that the shrinker found.
 *
 * @param options the options that reproduce the run
 * @param result the run's result, which has a violation
 * @param runs the number of runs tried
 * @apiNote Application API.
 */
public record Shrunk(SimulationOptions options, SimulationResult result, int runs) {
    /** Returns the {@code pando sim} arguments that replay the run. */
    public List<String> arguments() {
        return Replay.arguments(options, result.seed());
    }
}
