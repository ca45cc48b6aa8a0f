package dev.pando.testkit.situation;

import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Counts how often each {@link Situation} occurred in a simulation run. */
public final class SituationCounter {
    private final Map<Situation, Integer> counts = new EnumMap<>(Situation.class);
    private final Consumer<Situation> onFirst;

    /**
     * Creates the counters.
     *
     * @param onFirst called on the first occurrence of each situation
     */
    public SituationCounter(Consumer<Situation> onFirst) {
        this.onFirst = onFirst;
    }

    public void reached(Situation situation) {
        if (counts.merge(situation, 1, Integer::sum) == 1) {
            onFirst.accept(situation);
        }
    }

    public void reachedIf(boolean isSo, Situation situation) {
        if (isSo) {
            reached(situation);
        }
    }

    /** Returns the counts by name, omitting situations that did not occur. */
    public SortedMap<String, Integer> counts() {
        SortedMap<String, Integer> byName = new TreeMap<>();
        counts.forEach((situation, count) -> byName.put(situation.name(), count));
        return byName;
    }
}
