package dev.pando.testkit.oracle;

import dev.pando.testkit.Violation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a linearizability check.
 *
 * @param keys the number of keys checked: all of them, or up to the first that is not linearizable
 * @param calls the number of calls on those keys, whether or not they completed
 * @param visited the total number of configurations visited
 * @param undecided the keys whose search reached its limit, about which nothing is known
 * @param counterexample the counterexample, or null unless the answer is {@link Answer#VIOLATION}
 * @apiNote Application API.
 */
public record Verdict(
        Answer answer,
        int keys,
        int calls,
        long visited,
        List<String> undecided,
        @Nullable Counterexample counterexample) {

    /** The conclusion of the search. */
    public enum Answer {
        /** Every key has an order of calls that explains all results. */
        OK,
        /** At least one key has no such order. */
        VIOLATION,
        /** No violation was found, but the search reached its limit for some keys. Do not treat this as {@link #OK}. */
        UNDECIDED
    }

    public Verdict {
        undecided = List.copyOf(undecided);
    }

    /** Returns the counterexample as a violation, or null if there is none. */
    public @Nullable Violation violation() {
        return counterexample == null ? null : new Violation(Linearizability.NAME, counterexample.sentence());
    }
}
