package dev.pando.testkit.oracle;

import dev.pando.testkit.oracle.Outcome.Completed;
import dev.pando.testkit.oracle.Verdict.Answer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the counterexample for a key that is not linearizable. Every prefix of a linearizable history is linearizable,
 * so binary search finds the first response that breaks linearizability.
 */
final class Explanation<S> {
    private final Model<S> model;
    private final int limit;
    private final History history;

    /** The calls on the key, in invocation order. */
    private final List<Call> calls;

    /** The completed calls, in response order. */
    private final List<Call> answered;

    Explanation(Model<S> model, int limit, History history, List<Call> calls) {
        this.model = model;
        this.limit = limit;
        this.history = history;
        this.calls = calls;
        answered = new ArrayList<>(calls);
        answered.removeIf(call -> !(call.outcome() instanceof Completed));
        answered.sort(Comparator.comparingInt(Explanation::answerOrder));
    }

    private static int answerOrder(Call call) {
        return call.outcome() instanceof Completed completed ? completed.order() : Integer.MAX_VALUE;
    }

    Counterexample find() {
        Call stuck = firstStuck();
        List<Call> recorded = recordedBefore(answerOrder(stuck));
        Search<S> before = searchOf(without(stuck, recorded));
        if (before.run() != Answer.OK) {
            // Other calls observed its effect; only its own response says that it did not take effect.
            before = searchOf(recorded);
            before.run();
        }
        // Report the calls with their final outcomes, not those known at that moment.
        List<Call> prefix =
                before.order().stream().map(call -> history.call(call.id())).toList();
        Set<Long> placed = prefix.stream().map(Call::id).collect(Collectors.toSet());
        List<Call> unplaced = calls.stream()
                .filter(call -> call.order() < answerOrder(stuck))
                .filter(call -> !(call.outcome() instanceof Outcome.Failed) && !placed.contains(call.id()))
                .toList();
        return new Counterexample(
                stuck.operation().key(), prefix, stuck, unplaced, sentence(prefix, stuck, before.state()));
    }

    private Call firstStuck() {
        int fine = -1;
        int tooMany = answered.size() - 1;
        while (tooMany - fine > 1) {
            int middle = (fine + tooMany) >>> 1;
            Answer answer = searchOf(recordedBefore(answerOrder(answered.get(middle)) + 1))
                    .run();
            if (answer == Answer.VIOLATION) {
                tooMany = middle;
            } else {
                fine = middle;
            }
        }
        return answered.get(tooMany);
    }

    /** Returns the history as it was recorded before {@code order}. */
    private List<Call> recordedBefore(int order) {
        List<Call> recorded = new ArrayList<>();
        for (Call call : calls) {
            if (call.order() < order) {
                boolean isOpen = call.outcome() instanceof Completed completed && completed.order() >= order;
                recorded.add(isOpen ? call.with(Outcome.UNKNOWN) : call);
            }
        }
        return recorded;
    }

    private static List<Call> without(Call call, List<Call> recorded) {
        return recorded.stream().filter(other -> other.id() != call.id()).toList();
    }

    private Search<S> searchOf(List<Call> recorded) {
        return Linearizability.searchOf(recorded, model, limit);
    }

    private String sentence(List<Call> prefix, Call stuck, S state) {
        String placed = prefix.isEmpty()
                ? "initially"
                : prefix.size() + " of them can be ordered, the last being " + prefix.get(prefix.size() - 1)
                        + "; after that";
        String remark = model.remark(stuck, history);
        return "no order of the calls on key " + stuck.operation().key() + " explains the results: " + placed
                + " the key holds " + model.describe(state) + ", and " + stuck
                + (prefix.contains(stuck) ? " is one of them, so it took effect" : " cannot be linearized")
                + (remark.isEmpty() ? "" : "; " + remark);
    }
}
