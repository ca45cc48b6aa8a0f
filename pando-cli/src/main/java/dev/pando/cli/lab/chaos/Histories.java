package dev.pando.cli.lab.chaos;

import dev.pando.testkit.oracle.History;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.oracle.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Calls as the oracles of the testkit take them. What happened at the same nanosecond counts as having happened at once: that excuses more than it
 * should, never less.
 */
final class Histories {
    private Histories() {}

    /** That a call began, or was answered. */
    private record Event(long atNs, boolean isEnd, int call) {}

    /**
     * @param asked what a call was to do
     * @param answered what its client has learned; empty for nothing
     */
    static <C extends Call> History of(
            List<C> calls, Function<C, Operation> asked, Function<C, Optional<Result>> answered) {
        History history = new History();
        long[] ids = new long[calls.size()];
        for (Event event : inOrder(calls)) {
            C call = calls.get(event.call());
            if (!event.isEnd()) {
                ids[event.call()] = history.invoke(call.client(), asked.apply(call), event.atNs());
            } else if (call.outcome() != Call.Outcome.UNKNOWN) {
                long id = ids[event.call()];
                answered.apply(call)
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
