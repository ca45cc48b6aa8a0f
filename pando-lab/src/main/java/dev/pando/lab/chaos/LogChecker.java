package dev.pando.lab.chaos;

import dev.pando.testkit.Violation;
import dev.pando.testkit.oracle.CommittedWrite;
import dev.pando.testkit.oracle.History;
import dev.pando.testkit.oracle.LogOrder;
import dev.pando.testkit.oracle.Operation;
import dev.pando.testkit.oracle.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks the results of a {@link LogWorkload}. All readers of the Raft log must have seen the same entries, without
 * gaps. Each acknowledged append must appear exactly once, at the position returned to its client, and after all
 * appends acknowledged before it started ({@link LogOrder}).
 */
final class LogChecker {
    private LogChecker() {}

    /**
     * Returns the first violation in each observed log, one sentence each.
     *
     * @param logs at least one observed log
     */
    static List<String> violations(List<AppendCall> calls, List<ObservedLog> logs) {
        History history = Histories.of(calls, call -> new Operation.Write("log", call.value()), LogChecker::resultOf);
        ObservedLog longest = Collections.max(
                logs, Comparator.comparingInt(observed -> observed.entries().size()));
        List<String> violations = new ArrayList<>();
        for (ObservedLog observed : logs) {
            gap(observed)
                    .or(() -> earlyEnd(observed))
                    .or(() -> Optional.ofNullable(LogOrder.check(observed.appends(), history))
                            .map(Violation::getMessage))
                    .or(() -> difference(observed, longest))
                    .ifPresent(what -> violations.add(observed.reader() + ": " + what));
        }
        return violations;
    }

    private static Optional<Result> resultOf(AppendCall call) {
        return Optional.ofNullable(call.where()).map(where -> new Result.Written(where.index(), where.term()));
    }

    private static Optional<String> gap(ObservedLog observed) {
        long before = 0;
        for (CommittedWrite entry : observed.entries()) {
            if (entry.index() != before + 1) {
                return Optional.of("entry " + entry.index() + " came after " + before);
            }
            before++;
        }
        return Optional.empty();
    }

    private static Optional<String> earlyEnd(ObservedLog observed) {
        return Optional.ofNullable(observed.failure())
                .map(why -> "reading stopped after entry " + observed.entries().size() + ": " + why);
    }

    private static Optional<String> difference(ObservedLog observed, ObservedLog longest) {
        for (int i = 0; i < observed.entries().size(); i++) {
            CommittedWrite own = observed.entries().get(i);
            CommittedWrite other = longest.entries().get(i);
            if (!own.equals(other)) {
                return Optional.of("has " + own + ", where " + longest.reader() + " has " + other);
            }
        }
        return Optional.empty();
    }
}
