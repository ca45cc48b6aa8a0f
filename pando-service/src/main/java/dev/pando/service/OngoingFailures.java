package dev.pando.service;

import dev.pando.Status.Failure;
import dev.pando.service.effects.TransactionBatch;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets several sources share one kind of failure in the status. That failure ends only when all of them have recovered.
 * Used on the state machine thread.
 */
final class OngoingFailures {
    private final Failure.Kind kind;
    private final Map<Object, Report> bySource = new LinkedHashMap<>();

    private record Report(String summary, Throwable cause) {}

    OngoingFailures(Failure.Kind kind) {
        this.kind = kind;
    }

    boolean includes(Object source) {
        return !bySource.isEmpty() && bySource.containsKey(source);
    }

    void report(Object source, TransactionBatch batch, String summary, Throwable cause) {
        bySource.put(source, new Report(summary, cause));
        batch.leader.reportFailure(kind, summary, cause);
    }

    /** Forgets all sources. The status of a former leader is already clear. */
    void reset() {
        bySource.clear();
    }

    void clear(Object source, TransactionBatch batch) {
        bySource.remove(source);
        if (bySource.isEmpty()) {
            batch.leader.clearFailure(kind);
        } else {
            Report other = bySource.values().iterator().next();
            batch.leader.reportFailure(kind, other.summary, other.cause);
        }
    }
}
