package dev.pando.runtime.statemachine;

import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Origin} of each of a member's state machines, as that member has reported it. An origin identifies the
 * files from which a state machine has started. Origins travel as named numbers among the metrics of a member's status,
 * where {@link InitialFilesComparison} writes and reads them. Immutable.
 */
record OriginReport(Map<String, Long> metrics) {
    /** An origin's metric is named with this prefix and the state machine's id. */
    static final String PREFIX = "health.origin.";

    /** The name of a metric that is 0 while the sender has origins that it will report later, and otherwise 1. */
    static final String COMPLETE = PREFIX + "complete";

    /** There is nothing to compare with: the sender reports no origins at all, or this member is the leader. */
    static final OriginReport NONE = new OriginReport(Map.of());

    /** No status has arrived yet. */
    static final OriginReport AWAITED = new OriginReport(Map.of(COMPLETE, 0L));

    static OriginReport from(Map<String, Long> statusMetrics) {
        if (!statusMetrics.containsKey(COMPLETE)) {
            return NONE;
        }
        return new OriginReport(statusMetrics.entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(PREFIX))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    boolean isEmpty() {
        return metrics.isEmpty();
    }

    boolean isComplete() {
        return metrics.getOrDefault(COMPLETE, 1L) != 0;
    }

    @Nullable Origin originOf(HostedMachine<?, ?> machine) {
        Long id = metrics.get(PREFIX + machine.id());
        return id == null ? null : new Origin(id);
    }

    /** Returns whether a follower's instance may have another state than the leader that sent this report. */
    boolean conflictsWith(HostedMachine<?, ?> machine) {
        Origin leaderOrigin = originOf(machine);
        return leaderOrigin != null && machine.origin().conflictsWith(leaderOrigin);
    }
}
