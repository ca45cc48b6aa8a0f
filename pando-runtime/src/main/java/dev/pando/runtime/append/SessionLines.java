package dev.pando.runtime.append;

import dev.pando.runtime.env.BudgetShare;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.runtime.session.Session;
import dev.pando.transport.Packet.Append;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait in the {@link EvaluationQueue}, in one first-in, first-out <em>line</em> for each session.
 * Nothing is decided about a request while it waits, so its sender cannot tell the wait from a slow network. Runs on
 * the node's loop.
 */
final class SessionLines {
    private static final long MAX_BYTES = 16 << 20;

    private final BudgetShare budget;

    /** By session id, in the order in which the sessions are served. No line is empty. */
    private final Map<Long, ArrayDeque<ReceivedAppend>> lines = new LinkedHashMap<>();

    /** The sessions whose lines have an urgent request, in the order of arrival, and how many each has. */
    private final Map<Long, Integer> urgentCounts = new LinkedHashMap<>();

    private long bytes;

    /** How many urgent requests have left their lines. */
    private long urgentDepartures;

    SessionLines(BudgetShare budget) {
        this.budget = budget;
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    boolean has(long session) {
        return !lines.isEmpty() && lines.containsKey(session);
    }

    List<Long> sessions() {
        return List.copyOf(lines.keySet());
    }

    List<Long> urgentSessions() {
        return List.copyOf(urgentCounts.keySet());
    }

    long urgentDepartures() {
        return urgentDepartures;
    }

    /** Returns the sequence number that follows a session's logged and waiting payloads. */
    long nextSequence(Session session) {
        ArrayDeque<ReceivedAppend> line = lines.get(session.id());
        return line == null ? session.lastSequence() + 1 : line.getLast().endSequence();
    }

    boolean hasCapacityFor(Append append) {
        return lines.isEmpty() || bytes + LoopHandlers.weight(append) <= budget.limit(MAX_BYTES);
    }

    void add(ReceivedAppend request) {
        lines.computeIfAbsent(request.append().session(), session -> new ArrayDeque<>(2))
                .add(request);
        setBytes(bytes + LoopHandlers.weight(request.append()));
        if (request.isUrgent) {
            urgentCounts.merge(request.append().session(), 1, Integer::sum);
        }
    }

    Iterable<ReceivedAppend> of(long session) {
        return Objects.requireNonNull(lines.get(session));
    }

    @Nullable ReceivedAppend first(long session) {
        ArrayDeque<ReceivedAppend> line = lines.get(session);
        return line == null ? null : line.getFirst();
    }

    void removeFirst(long session) {
        ArrayDeque<ReceivedAppend> line = Objects.requireNonNull(lines.get(session));
        ReceivedAppend removed = line.removeFirst();
        setBytes(bytes - LoopHandlers.weight(removed.append()));
        if (removed.isUrgent) {
            urgentCounts.computeIfPresent(session, (same, count) -> count == 1 ? null : count - 1);
            urgentDepartures++;
        }
        if (line.isEmpty()) {
            lines.remove(session);
        }
    }

    /** Lets all other sessions go first, so that one busy session cannot starve them. */
    void moveToEnd(long session) {
        ArrayDeque<ReceivedAppend> line = lines.remove(session);
        if (line != null) {
            lines.put(session, line);
        }
    }

    void clear() {
        lines.clear();
        urgentCounts.clear();
        setBytes(0);
    }

    private void setBytes(long now) {
        budget.changed(bytes, now);
        bytes = now;
    }
}
