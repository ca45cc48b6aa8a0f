package dev.pando.lab.chaos;

import dev.pando.testkit.oracle.History;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.oracle.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts a chaos run's client calls to the {@link History} that the testkit checks. Calls that start or end in the
 * same nanosecond are treated as concurrent, which can hide a violation but never report a false one.
 */
final class Histories {
    private Histories() {}

    /** The start or end of a call. */
    private record Event(long atNs, boolean isEnd, int call) {}

    /**
     * @param operationOf maps a call to its operation
     * @param resultOf maps a call to the result that its client saw; empty if there was none
     */
    static <C extends Call> History of(
            List<C> calls, Function<C, Operation> operationOf, Function<C, Optional<Result>> resultOf) {
        History history = new History();
        long[] ids = new long[calls.size()];
        for (Event event : inOrder(calls)) {
            C call = calls.get(event.call());
            if (!event.isEnd()) {
                ids[event.call()] = history.invoke(call.client(), operationOf.apply(call), event.atNs());
            } else if (call.outcome() != Call.Outcome.UNKNOWN) {
                long id = ids[event.call()];
                resultOf.apply(call)
                        .ifPresentOrElse(
                                result -> history.completed(id, event.atNs(), result), () -> history.failed(id));
            }
        }
        return history;
    }

    private static List<Event> inOrder(List<? extends Call> calls) {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            events.add(new Event(calls.get(i).startNs(), false, i));
            events.add(new Event(calls.get(i).endNs(), true, i));
        }
        events.sort(Comparator.comparingLong(Event::atNs).thenComparing(Event::isEnd));
        return events;
    }
}
