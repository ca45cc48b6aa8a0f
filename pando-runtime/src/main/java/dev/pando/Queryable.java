package dev.pando;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a {@link StateMachine} whose queries and their results have other types than its commands, so that
 * the compiler rejects a query where a command belongs. Callers read through {@link Machine#queries}.
 *
 * @param <Q> the type of queries
 * @param <A> the type of their results
 * @apiNote Application API.
 */
public interface Queryable<Q, A> {
    /** Returns the type that callers pass to {@link Machine#queries}, usually a constant. */
    QueryType<Q, A> queryType();

    /** Runs a query, under the rules of {@link StateMachine#query}. */
    @Nullable A read(Q query);

    /** Like {@link StateMachine#waitKey}, for the queries of {@link #read}. */
    default Optional<String> waitKeyOfRead(Q query) {
        return Optional.empty();
    }
}
