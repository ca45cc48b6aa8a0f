package dev.pando.host.fleet.placement;

import dev.pando.internal.argument.GroupNames;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the replicas, or the leaders, on each host while a planner works. Not thread-safe.
 *
 * <p>A sharded map consists of several groups, which should be spread evenly whatever else the hosts run. This class
 * therefore keeps a count for each sharded map, besides the total. A {@code map} parameter is the name of such a map,
 * or {@link #TOTAL}.
 */
final class Loads {
    /** Selects the count over all groups. It equals {@link GroupNames#mapOf} of a group that is not a shard. */
    static final String TOTAL = "";

    private final Map<String, Map<String, Integer>> counts = new HashMap<>();

    int of(String map, String host) {
        return countsOf(map).getOrDefault(host, 0);
    }

    void add(String map, String host, int delta) {
        countsOf(TOTAL).merge(host, delta, Integer::sum);
        if (!map.equals(TOTAL)) {
            countsOf(map).merge(host, delta, Integer::sum);
        }
    }

    /** Returns whether moving one replica or leader makes the loads more even. */
    boolean improves(String map, String from, String to) {
        return of(map, from) - of(map, to) > 1;
    }

    /** Returns whether moving one replica or leader makes a sharded map less even. */
    boolean skews(String map, String from, String to) {
        return !map.equals(TOTAL) && of(map, from) <= of(map, to);
    }

    /** Orders hosts by their load of a map, and then by their total load. */
    Comparator<String> order(String map) {
        Map<String, Integer> ofMap = countsOf(map);
        Map<String, Integer> total = countsOf(TOTAL);
        return Comparator.<String>comparingInt(host -> ofMap.getOrDefault(host, 0))
                .thenComparingInt(host -> total.getOrDefault(host, 0));
    }

    private Map<String, Integer> countsOf(String map) {
        return counts.computeIfAbsent(map, unused -> new HashMap<>());
    }
}
