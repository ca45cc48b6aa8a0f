package dev.pando.testkit.oracle;

import dev.pando.testkit.Violation;
import dev.pando.testkit.oracle.Operation.CompareAndSet;
import dev.pando.testkit.oracle.Outcome.Completed;
import dev.pando.testkit.oracle.Result.Written;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the committed log is consistent with a client history. Each check returns a violation that names the
 * calls involved, or null if it passes. The checks are declared with the most informative first. Read results are not
 * checked here; use {@link Linearizability} for them.
 *
 * <p>Compare-and-sets appear in the log like writes. One that did not match may be absent; if present, it must appear
 * once and in order. {@link Linearizability} checks which of them could have matched.
 *
 * @apiNote Application API.
 */
public final class LogOrder {
    private final List<CommittedWrite> log;
    private final History history;

    /** The first log entry that holds each value. */
    private final Map<Long, CommittedWrite> places = new HashMap<>();

    /**
     * Creates a checker for one log and history.
     *
     * @param log the committed DATA entries in log order, without entries of other kinds
     */
    public LogOrder(List<CommittedWrite> log, History history) {
        this.log = List.copyOf(log);
        this.history = history;
        this.log.forEach(entry -> places.putIfAbsent(entry.value(), entry));
    }

    /** Runs all checks and returns the first violation, or null if all pass. */
    public static @Nullable Violation check(List<CommittedWrite> log, History history) {
        LogOrder order = new LogOrder(log, history);
        List<Supplier<@Nullable Violation>> checks = List.of(
                order::rising,
                order::nothingInvented,
                order::atMostOnce,
                order::acknowledgedInPlace,
                order::clientsInOrder,
                order::realTimeOrder);
        for (Supplier<@Nullable Violation> check : checks) {
            Violation violation = check.get();
            if (violation != null) {
                return violation;
            }
        }
        return null;
    }

    /** Checks that indexes increase and terms never decrease. */
    public @Nullable Violation rising() {
        for (int i = 1; i < log.size(); i++) {
            CommittedWrite before = log.get(i - 1);
            CommittedWrite entry = log.get(i);
            if (entry.index() <= before.index() || entry.term() < before.term()) {
                return new Violation("rising log", entry + " follows " + before + " in the log");
            }
        }
        return null;
    }

    /** Checks that every value in the log was written by a client. */
    public @Nullable Violation nothingInvented() {
        for (CommittedWrite entry : log) {
            if (history.writeOf(entry.value()) == null) {
                return new Violation("nothing invented", "no client wrote " + entry);
            }
        }
        return null;
    }

    /** Checks that no value appears twice, and that no failed write appears at all (except compare-and-sets). */
    public @Nullable Violation atMostOnce() {
        for (CommittedWrite entry : log) {
            Call write = history.writeOf(entry.value());
            CommittedWrite first = places.get(entry.value());
            if (write != null && !entry.equals(first)) {
                return new Violation("exactly once", write + " is in the log twice: " + first + ", and " + entry);
            }
            if (write != null
                    && write.outcome() instanceof Outcome.Failed
                    && !(write.operation() instanceof CompareAndSet)) {
                return new Violation("exactly once", write + " is in the log: " + entry);
            }
        }
        return null;
    }

    /** Checks that each acknowledged write has the index and term that were returned to its client. */
    public @Nullable Violation acknowledgedInPlace() {
        for (Call call : history.calls()) {
            if (call.result() instanceof Written written) {
                CommittedWrite place = places.get(call.operation().value());
                if (place == null) {
                    return new Violation("acknowledged writes", call + " is missing from the log");
                }
                if (place.index() != written.index() || place.term() != written.term()) {
                    return new Violation(
                            "acknowledged writes", call + " is at a different position in the log: " + place);
                }
            }
        }
        return null;
    }

    /** Checks that each client's writes appear in the order in which the client invoked them. */
    public @Nullable Violation clientsInOrder() {
        Map<Integer, Placement> last = new HashMap<>();
        for (Placement placement : placements()) {
            Placement before = last.put(placement.call.client(), placement);
            if (before != null && before.index() >= placement.index()) {
                return new Violation(
                        "order of a client",
                        placement.call + " was invoked after " + before.call + ", but " + placement.place + " precedes "
                                + before.place);
            }
        }
        return null;
    }

    /** Checks that a write acknowledged before another was invoked precedes it in the log. */
    public @Nullable Violation realTimeOrder() {
        List<Placement> placements = placements();
        List<Placement> answered = new ArrayList<>(placements);
        answered.removeIf(placement -> !(placement.call.outcome() instanceof Completed));
        answered.sort(Comparator.comparingInt(Placement::answerOrder));
        Placement last = null;
        int next = 0;
        for (Placement placement : placements) {
            while (next < answered.size() && answered.get(next).call.endsBefore(placement.call)) {
                Placement ended = answered.get(next++);
                last = last == null || ended.index() > last.index() ? ended : last;
            }
            if (last != null && last.index() >= placement.index()) {
                return new Violation(
                        "real-time order",
                        placement.call + " was invoked after " + last.call + " had been acknowledged, but "
                                + placement.place + " precedes " + last.place);
            }
        }
        return null;
    }

    private record Placement(Call call, CommittedWrite place) {
        long index() {
            return place.index();
        }

        int answerOrder() {
            return call.outcome() instanceof Completed completed ? completed.order() : Integer.MAX_VALUE;
        }
    }

    /** Returns the writes that are in the log, in invocation order. */
    private List<Placement> placements() {
        List<Placement> placements = new ArrayList<>();
        for (Call call : history.calls()) {
            CommittedWrite place = call.operation().isReadOnly()
                    ? null
                    : places.get(call.operation().value());
            if (place != null) {
                placements.add(new Placement(call, place));
            }
        }
        return placements;
    }
}
