package dev.pando.service.effects;

import dev.pando.Status.Failure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Combines the failures of several sources, such as outboxes, into the one failure of their kind that the member's
 * status shows. That failure ends only when all sources have recovered. Used on the state machine thread.
 */
public final class FailureSources {
    private static final int MAX_OTHERS = 10;

    private final Failure.Kind kind;
    private final Map<Object, Report> bySource = new LinkedHashMap<>();

    private record Report(String summary, Throwable cause) {}

    public FailureSources(Failure.Kind kind) {
        this.kind = kind;
    }

    public boolean includes(Object source) {
        return !bySource.isEmpty() && bySource.containsKey(source);
    }

    public void report(Object source, TransactionBatch batch, String summary, Throwable cause) {
        bySource.put(source, new Report(summary, cause));
        publish(source, batch);
    }

    /** The status has the cause of one source, and the summaries of some others. */
    private void publish(Object source, TransactionBatch batch) {
        Report shown = Objects.requireNonNull(bySource.get(source));
        String others = bySource.values().stream()
                .map(Report::summary)
                .filter(summary -> !summary.equals(shown.summary))
                .distinct()
                .limit(MAX_OTHERS)
                .map(summary -> summary + " ")
                .collect(Collectors.joining());
        batch.leader.reportFailure(kind, others + shown.summary, shown.cause);
    }

    /** Forgets all sources. The status of a former leader is already clear. */
    public void reset() {
        bySource.clear();
    }

    public void clear(Object source, TransactionBatch batch) {
        bySource.remove(source);
        if (bySource.isEmpty()) {
            batch.leader.clearFailure(kind);
        } else {
            publish(bySource.keySet().iterator().next(), batch);
        }
    }
}
