package dev.pando.runtime.statemachine.instance;

import dev.pando.Codec;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineType;
import dev.pando.QueryFailedException;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.command.QueryOutcome;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One query method of a state machine, with the codecs for its clients. Runs on the state machine loop. */
public record QueryTarget<Q, A>(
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

    /** Returns a query as the state machine takes it. */
    @SuppressWarnings("unchecked") // a query of another type fails in the state machine, and so only its own read
    private Q decode(Object query, boolean isEncoded) {
        try {
            return isEncoded ? queries.decode((byte[]) query) : (Q) query;
        } catch (Throwable thrown) {
            throw codecFailed("Decoding a query", thrown, "Use the same codecs in the client and the members.");
        }
    }

    public @Nullable A run(Object query, boolean isEncoded) {
        return method.apply(decode(query, isEncoded));
    }

    @SuppressWarnings("unchecked") // this target was made from that state machine
    public ConcurrentQueryable.Read<A> begin(ConcurrentQueryable<?, ?> machine, Object query, boolean isEncoded) {
        return Objects.requireNonNull(
                ((ConcurrentQueryable<Q, A>) machine).beginRead(decode(query, isEncoded)),
                "beginRead() returned null.");
    }

    /** Returns the key of a query that has just returned null. Any exception comes from the state machine or its codec. */
    public Optional<String> waitKey(Object query, boolean isEncoded) {
        return Objects.requireNonNull(waitKeys.apply(decode(query, isEncoded)));
    }

    /** Called by any thread. */
    @SuppressWarnings("unchecked") // the result is one of this target
    public QueryOutcome encode(@Nullable Object result) {
        if (result == null) {
            return QueryOutcome.NULL;
        }
        try {
            return QueryOutcome.of(Objects.requireNonNull(results.encode((A) result), "It returned no bytes."));
        } catch (Throwable thrown) {
            throw codecFailed(
                    "Encoding the result of a query", thrown, "Check that result, and the members' result codec.");
        }
    }

    private QueryFailedException codecFailed(String operation, Throwable thrown, String remedy) {
        String problem = QueryFailures.describe(operation + " of state " + type + " on the member", thrown);
        return new QueryFailedException(problem + " " + remedy, thrown);
    }
}
