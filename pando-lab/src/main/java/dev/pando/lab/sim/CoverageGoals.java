package dev.pando.lab.sim;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The rare situations that simulations must reach occasionally. A run of {@link #MANY_SEEDS} or more seeds fails if
 * none of them reaches one of these, because a check that is never exercised proves nothing.
 */
final class CoverageGoals {
    /** The number of seeds from which the goals are enforced. */
    static final long MANY_SEEDS = 500;

    private final List<String> names;

    /** @param names the known goals; any other name that appears in a result is also a goal */
    CoverageGoals(Collection<String> names) {
        this.names = List.copyOf(names);
    }

    /** The goals that no seed reached, sorted by name. */
    List<String> neverReached(Map<String, Long> reached) {
        SortedSet<String> never = new TreeSet<>(names);
        never.addAll(reached.keySet());
        never.removeIf(name -> reached.getOrDefault(name, 0L) > 0);
        return List.copyOf(never);
    }

    /** An error message listing the missed goals; empty if there are none or too few seeds ran. */
    Optional<String> failureMessage(Totals totals) {
        List<String> never = neverReached(totals.reached());
        if (totals.seeds() < MANY_SEEDS || never.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                String.format(Locale.ROOT, "%,d seeds never reached %s", totals.seeds(), String.join(", ", never)));
    }
}
