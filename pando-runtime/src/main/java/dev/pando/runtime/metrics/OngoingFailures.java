package dev.pando.runtime.metrics;

import dev.pando.Status.Failure;
import dev.pando.internal.Failures;
import dev.pando.runtime.context.NodeContext;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Holds a member's {@link Failure}s, from which the status, the metrics and the alerts follow. A component reports
 * each failed attempt, and clears the failure once its work succeeds. The component also logs the cause. Thread-safe.
 */
public final class OngoingFailures {
    private static final int MAX_CAUSE_DEPTH = 10;

    private final NodeContext node;
    private final Consumer<String> recordEvent;

    /** Guarded by this object's monitor. */
    private final Map<Failure.Kind, Failure> byKind = new EnumMap<>(Failure.Kind.class);

    private volatile List<Failure> published = List.of();

    /** @param recordEvent called on the node's loop */
    OngoingFailures(NodeContext node, Consumer<String> recordEvent) {
        this.node = node;
        this.recordEvent = recordEvent;
    }

    /**
     * Starts a failure, or updates its message. Only the start is an event, so that retries displace no other events.
     *
     * @param summary sentences that say what has failed and what to do
     */
    public void report(Failure.Kind kind, String summary, Throwable cause) {
        report(kind, summary, describe(cause));
    }

    /** Like {@link #report(Failure.Kind, String, Throwable)}, for a cause that is no exception. */
    public void report(Failure.Kind kind, String summary, String cause) {
        String message = summary + " Cause: " + cause;
        Failure previous;
        synchronized (this) {
            previous = byKind.put(kind, new Failure(kind, node.self(), message));
            publish();
        }
        if (previous == null) {
            node.executeUnlessStopped(() -> recordEvent.accept(message));
        }
    }

    /** Adds the root cause, unless the outer message already quotes it. */
    private static String describe(Throwable failure) {
        Throwable root = Failures.contained(failure);
        String outer = root.toString();
        for (int depth = 0; depth < MAX_CAUSE_DEPTH && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        return outer.contains(Failures.messageOf(root)) ? outer : outer + " (" + Failures.describe(root) + ")";
    }

    public void reportSnapshot(Throwable cause) {
        report(Failure.Kind.SNAPSHOT, "The last snapshot failed, so the log grows until one succeeds.", cause);
    }

    public synchronized void clear(Failure.Kind kind) {
        Failure ended = byKind.remove(kind);
        if (ended != null) {
            publish();
        }
    }

    private void publish() {
        published = List.copyOf(byKind.values());
        node.loop().execute(() -> {}); // a quiescent replica looks for changes only after a task
    }

    public List<Failure> all() {
        return published;
    }
}
