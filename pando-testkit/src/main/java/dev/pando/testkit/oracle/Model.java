package dev.pando.testkit.oracle;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of one key, used by the {@link Linearizability} search. A model is stateless.
 *
 * @param <S> the state of a key: immutable, with {@code equals} and {@code hashCode}
 * @apiNote Application API.
 */
public interface Model<S> {
    /** Returns the state before any operation. */
    S initial();

    /**
     * Returns the state after the operation, or null if the operation cannot produce this result in this state. For a
     * {@link Call#isReadOnly read-only} call, the state is returned unchanged.
     *
     * @param result the result that the client received, or null if it received none, in which case any result is valid
     */
    @Nullable S step(S state, Operation operation, @Nullable Result result);

    /**
     * Optionally reduces the search space. An implementation may omit the windows of calls that are not
     * {@link Window#isCertain certain}, close windows earlier, or set the number of {@link Window#followers} of a call.
     * It must not change whether a valid order exists. The default returns the windows unchanged.
     *
     * <p>By setting the followers of every call that is not read-only, the model asserts that no other call's result
     * depends on those calls, and that each compare-and-set follows one of them or the initial state. The search then
     * needs no backtracking: it takes the first call that fits together with its followers.
     *
     * @param windows the windows of one key in invocation order, excluding failed calls and reads without a response
     */
    default List<Window> narrow(List<Window> windows) {
        return windows;
    }

    /** Describes the state, as the words that follow "the key holds" in a counterexample. */
    default String describe(S state) {
        return state.toString();
    }

    /** Returns a clause that helps explain why a call cannot be linearized, or an empty string. */
    default String remark(Call stuck, History history) {
        return "";
    }
}
