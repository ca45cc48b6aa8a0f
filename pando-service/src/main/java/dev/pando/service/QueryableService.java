package dev.pando.service;

import dev.pando.Codec;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.StateMachine;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part of a service's state machine that passes queries to their handlers. Runs on the state machine thread, except
 * for {@link #run}. The testkit compares the fields of state machines, so those that hold no state are transient.
 */
abstract class QueryableService<V> implements StateMachine<Command<?>, Outcome>, Queryable<Query<?>, EncodedOutcome> {
    private final transient Handlers<?, V> handlers;
    private final transient Service service;

    QueryableService(Handlers<?, V> handlers) {
        this.handlers = handlers;
        this.service = handlers.service();
    }

    /** Returns the outcome of a declared error, or empty for any other exception. */
    final Optional<Outcome> failureOf(Throwable thrown) {
        return Optional.ofNullable(service.declarations().errorOf(thrown)).map(error -> error.toOutcome(thrown));
    }

    @Override
    public final QueryType<Query<?>, EncodedOutcome> queryType() {
        return service.queries();
    }

    @Override
    public final @Nullable EncodedOutcome read(Query<?> query) {
        if (query instanceof QueryCodec.Changed changed) {
            EncodedOutcome outcome = readNow(changed.query());
            return outcome.checksum() == changed.knownChecksum() ? null : outcome;
        }
        return readNow(query);
    }

    /** Runs a query to its end on this thread. */
    abstract EncodedOutcome readNow(Query<?> query);

    /** Calls a query's handler, on any thread that may use the given state. */
    final EncodedOutcome run(Query<?> query, V state) throws Exception {
        RequestType type = service.declarations().request(query.getClass());
        Outcome outcome;
        try {
            outcome = new Outcome.Result(type.name(), handlers.ofQuery(type).handle(state, query), null);
        } catch (RuntimeException e) {
            outcome = failureOf(e).orElseThrow(() -> e);
        }
        Codec<Outcome> outcomes = service.type().results();
        return new EncodedOutcome(outcomes.encode(outcome), outcomes);
    }

    @Override
    public final Optional<String> waitKeyOfRead(Query<?> query) {
        return query.waitKey();
    }
}
