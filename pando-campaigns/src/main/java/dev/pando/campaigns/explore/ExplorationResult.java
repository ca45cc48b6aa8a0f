package dev.pando.campaigns.explore;

import dev.pando.testkit.Violation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of an exploration. The same {@link Bounds} always give the same result.
 *
 * @param states the number of states found, counting states that differ only in member names as one
 * @param depth the number of steps from the initial state to the furthest state, or to the violation if there is one
 * @param isExhaustive whether every state within the bounds was explored
 * @param violation the violated property, or null if there is none
 * @param trace a shortest path to the violation as a scenario script, with one element of one or more lines per step.
 *     The first element also sets up the cluster. Empty if there is no violation
 */
public record ExplorationResult(
        long states,
        int depth,
        boolean isExhaustive,
        @Nullable Violation violation,
        List<String> trace) {

    public ExplorationResult {
        trace = List.copyOf(trace);
    }

    /**
     * Returns an upper bound on the probability that two states had the same 64-bit fingerprint. After a collision, one
     * state and the states reachable only through it are not explored.
     */
    public double collisionProbability() {
        return 0.5 * states * states / Math.pow(2, Long.SIZE);
    }
}
