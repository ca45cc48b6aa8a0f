package dev.pando.lab.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Counts and times the kills, joins, leaves and other events of a demo scenario. Not thread-safe. */
final class ScenarioStats {
    private final List<Duration> failovers = new ArrayList<>();
    private final List<Duration> joins = new ArrayList<>();
    private final List<Duration> leaves = new ArrayList<>();
    private int kills;
    private int closes;
    private int undone;

    void killed() {
        kills++;
    }

    void closed() {
        closes++;
    }

    /** Records how long after a kill appends resumed. */
    void failedOver(Duration after) {
        failovers.add(after);
    }

    /** Records a join or a replacement. */
    void joined(Duration took) {
        joins.add(took);
    }

    void left(Duration took) {
        leaves.add(took);
    }

    /** Records an abandoned join, or a leave that did not take effect. */
    void undone() {
        undone++;
    }

    /** Combines the recorded events with the given values. */
    ScenarioMetrics metrics(String scenario, int rounds, long seed, Duration longestGap) {
        return new ScenarioMetrics(
                scenario,
                rounds,
                seed,
                kills,
                closes,
                undone,
                new Times(failovers),
                new Times(joins),
                new Times(leaves),
                longestGap);
    }
}
