package dev.pando.testkit;

import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of one simulation run.
 *
 * @param seed the seed that determined the run
 * @param violation the first failed check, or null if the run passed
 * @param members the initial number of members
 * @param virtualNanos the elapsed virtual time
 * @param operations the number of client operations that ended with a known outcome
 * @param leaderChanges how often leadership moved to a different member
 * @param plannedFaults the number of faults in the plan
 * @param faults the number of injected faults, by {@link FaultKind} name
 * @param reached how often each rare situation occurred, by name
 * @param traceHash a hash of all events in order; the same seed gives the same hash on every computer
 * @apiNote Application API.
 */
public record SimulationResult(
        long seed,
        @Nullable Violation violation,
        int members,
        long virtualNanos,
        long operations,
        int leaderChanges,
        int plannedFaults,
        SortedMap<String, Integer> faults,
        SortedMap<String, Integer> reached,
        long traceHash) {

    public SimulationResult {
        faults = new TreeMap<>(faults);
        reached = new TreeMap<>(reached);
    }

    /**
     * Returns whether the run was substantial enough to count as a test: at least 30 virtual seconds, 1,000 completed
     * operations, 10 faults of 3 kinds, and one leader change.
     */
    public boolean counts() {
        int faultsInAll = faults.values().stream().mapToInt(Integer::intValue).sum();
        return virtualNanos >= 30_000_000_000L
                && operations >= 1_000
                && faultsInAll >= 10
                && faults.size() >= 3
                && leaderChanges >= 1;
    }
}
