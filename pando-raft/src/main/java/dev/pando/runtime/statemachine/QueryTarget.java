package dev.pando.runtime.statemachine;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.QueryFailedException;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.internal.QueryFailures;
import dev.pando.internal.QueryOutcome;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One query method of a state machine, with the codecs for its clients. Runs on the state machine loop. */
record QueryTarget<Q, A>(
        MachineType<?, ?> type,
        Codec<Q> queries,
        Codec<A> results,
        Method<Q, A> method,
        Function<Q, Optional<String>> waitKeys) {
    /** A state machine's query method. */
    interface Method<Q, A> {
        @Nullable A apply(Q query);
    }

    static <Q, A> QueryTarget<Q, A> of(MachineType<?, ?> type, Queryable<Q, A> machine) {
        QueryType<Q, A> codecs = Objects.requireNonNull(machine.queryType(), "queryType() returned null.");
        return new QueryTarget<>(type, codecs.queries(), codecs.results(), machine::read, machine::waitKeyOfRead);
    }

    /** Runs a query of a caller in this process. Any exception comes from the state machine. */
    @SuppressWarnings("unchecked") // a query of another type fails in the state machine, and so only its own read
    @Nullable Object run(Object query) {
        return method.apply((Q) query);
    }

    /** Returns the key of a query that has just returned null. Any exception comes from the state machine or its codec. */
    @SuppressWarnings("unchecked") // the query has run
    Optional<String> waitKey(Object query, boolean isEncoded) {
        return Objects.requireNonNull(waitKeys.apply(isEncoded ? queries.decode((byte[]) query) : (Q) query));
    }

    /** Runs an encoded query. Throws only what the state machine throws; a codec's failure is the outcome. */
    QueryOutcome runEncoded(byte[] encoded) {
        Q query;
        try {
            query = queries.decode(encoded);
        } catch (Throwable thrown) {
            return codecFailed("Decoding a query", thrown, "Use the same codecs in the client and the members.");
        }
        A result = method.apply(query);
        if (result == null) {
            return QueryOutcome.NULL;
        }
        try {
            return QueryOutcome.of(Objects.requireNonNull(results.encode(result), "It returned no bytes."));
        } catch (Throwable thrown) {
            return codecFailed("Encoding the result of a query", thrown, "Check the members' result codec.");
        }
    }

    private QueryOutcome codecFailed(String operation, Throwable thrown, String remedy) {
        String problem = QueryFailures.describe(operation + " of state " + type + " on the member", thrown);
        return QueryOutcome.failed(new QueryFailedException(problem + " " + remedy, thrown));
    }
}
