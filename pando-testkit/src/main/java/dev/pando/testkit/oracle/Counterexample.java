package dev.pando.testkit.oracle;

import java.util.List;

/**
 * Explains why the calls on a key are not linearizable. The key's history is linearizable up to just before the
 * response to {@code stuck}, but not including that response. (If an intermediate search reached its limit, only the
 * second statement is certain.)
 *
 * @param prefix a valid order of calls that explains all earlier responses
 * @param stuck the call that fits in no such order. If it is in {@code prefix}, it is a compare-and-set whose effect
 *     other clients observed before its own client was told that it did not match
 * @param unplaced the calls that had been invoked by then but are not in {@code prefix}, usually including
 *     {@code stuck}
 * @param sentence a human-readable summary
 * @apiNote Application API.
 */
public record Counterexample(String key, List<Call> prefix, Call stuck, List<Call> unplaced, String sentence) {
    public Counterexample {
        prefix = List.copyOf(prefix);
        unplaced = List.copyOf(unplaced);
    }
}
