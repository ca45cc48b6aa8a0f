package dev.pando;

import java.util.Objects;

/**
 * Defines how the queries of a {@link Queryable} state machine and their results are encoded. Queries never enter the
 * log, so only clients use the codecs. The state machine and its callers share one instance, usually a constant; a
 * client with other codecs cannot be told apart, and gets wrong results.
 *
 * @param <Q> the type of queries
 * @param <A> the type of their results
 * @apiNote Application API.
 */
public record QueryType<Q, A>(Codec<Q> queries, Codec<A> results) {
    public QueryType {
        Objects.requireNonNull(queries, "queries");
        Objects.requireNonNull(results, "results");
        if (RoleCodec.isUsedBy(queries)) {
            throw new IllegalArgumentException("The queries of a QueryType always need the role 'read', so their codec"
                    + " cannot use withRequiredRole(). Make a query that needs more a query of the command type.");
        }
    }
}
