package dev.pando.fleet.placement;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the replicas or the leaders on each of the hosts that may receive some. Not thread-safe. */
final class Loads {
    private final Map<String, Integer> counts = new TreeMap<>();

    Loads(Collection<String> hosts) {
        hosts.forEach(host -> counts.put(host, 0));
    }

    boolean has(String host) {
        return counts.containsKey(host);
    }

    int of(String host) {
        return counts.getOrDefault(host, 0);
    }

    /** Ignores a host that is not counted. */
    void add(String host, int delta) {
        counts.computeIfPresent(host, (unused, count) -> count + delta);
    }

    /** Returns whether moving one unit makes the loads more even. */
    boolean improves(String from, String to) {
        return has(from) && has(to) && of(from) - of(to) > 1;
    }

    /** Orders hosts by load, and then by address. */
    Comparator<String> order() {
        return Comparator.<String>comparingInt(this::of).thenComparing(Comparator.naturalOrder());
    }

    List<String> lowestFirst() {
        return counts.keySet().stream().sorted(order()).toList();
    }

    List<String> highestFirst() {
        return counts.keySet().stream().sorted(order().reversed()).toList();
    }
}
