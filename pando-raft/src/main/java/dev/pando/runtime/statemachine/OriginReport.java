package dev.pando.runtime.statemachine;

import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The metrics in a member's status that state the {@link Origin} of its state machines. */
record OriginReport(Map<String, Long> metrics) {
    /** Followed by the id of a state machine. */
    static final String PREFIX = "health.origin.";

    /** 0 while the sender has origins that it will report later, and otherwise 1. */
    static final String COMPLETE = PREFIX + "complete";

    /** There is nothing to compare with. */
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
        Origin leaders = originOf(machine);
        return leaders != null && machine.origin().conflictsWith(leaders);
    }
}
