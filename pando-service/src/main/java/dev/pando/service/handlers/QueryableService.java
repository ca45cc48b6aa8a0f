package dev.pando.service.handlers;

import dev.pando.Codec;
import dev.pando.ConcurrentQueryable;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.StateMachine;
import dev.pando.internal.limit.CallMemory;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.calls.QueryCodec;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.OutcomeJson;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.keys.KeyTable;
import dev.pando.service.store.SharedStore;
import dev.pando.service.support.Causes;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The part of a service's state machine that passes queries to their handlers. Runs on the state machine thread, except
 * for {@link #run}. The testkit compares the fields of state machines, so those that hold no state are transient.
 */
public abstract class QueryableService<V>
        implements StateMachine<Command<?>, ServiceOutcome>, Queryable<Query<?>, EncodedOutcome> {
    private final transient HandlerSet<?, V> handlers;
    private final transient ServiceDefinition service;
    private final transient Map<String, RequestStats> stats = new LinkedHashMap<>();
    private final transient BuiltInQueries builtIns;

    @SuppressWarnings("this-escape") // only queries call keys(), after construction
    protected QueryableService(HandlerSet<?, V> handlers) {
        this.handlers = handlers;
        this.service = handlers.service();
        service.declarations().requests().forEach(request -> stats.put(request.name(), new RequestStats(request)));
        this.builtIns = new BuiltInQueries(service, stats.values(), id -> keys().find(id));
    }

    public abstract KeyTable keys();

    /** Returns the counters of a declared request; null for any other name. Called by any thread. */
    protected final @Nullable RequestStats findStats(String name) {
        return stats.get(name);
    }

    protected final RequestStats statsOf(RequestType request) {
        return Objects.requireNonNull(stats.get(request.name()));
    }

    /** @param store where the service keeps its data */
    protected final ConcurrentQueryable.Read<EncodedOutcome> beginBuiltIn(QueryCodec.OfTool tool, Object store) {
        return builtIns.begin(tool.query(), store);
    }

    /** See {@link SharedStore#isOpenToHandlers}. */
    protected boolean isOpenToHandlers() {
        return true;
    }

    @Override
    public final QueryType<Query<?>, EncodedOutcome> queryType() {
        return service.queries();
    }

    @Override
    public final @Nullable EncodedOutcome read(Query<?> query) {
        if (query instanceof QueryCodec.OfTool tool && readsData(tool.query())) {
            return builtIns.rejectWait(); // a wait runs on the state machine thread, and would hold up commands
        }
        if (query instanceof QueryCodec.OfTool tool && tool.query().name().equals(BuiltIn.AWAIT_TURN)) {
            return isOpenToHandlers() ? readNow(query) : null;
        }
        if (query instanceof QueryCodec.Changed changed) {
            EncodedOutcome outcome = readNow(changed.query());
            return outcome.checksum() == changed.knownChecksum() ? null : outcome;
        }
        return readNow(query);
    }

    private boolean readsData(BuiltIn query) {
        boolean readsAgenda = query.name().equals(AgendaRequests.LIST) && this instanceof Evaluator;
        return readsAgenda || query.name().equals(BuiltIn.BROWSE);
    }

    /** Runs a query to its end on this thread. */
    protected abstract EncodedOutcome readNow(Query<?> query);

    /** Calls a query's handler, on any thread that may use the given state. */
    protected final EncodedOutcome run(Query<?> query, V state) throws Exception {
        RequestType type = service.declarations().request(query.getClass());
        return run(type, () -> handlers.ofQuery(type).handle(state, query));
    }

    protected final EncodedOutcome run(RequestType type, Callable<?> handler) throws Exception {
        RequestStats counters = statsOf(type);
        Codec<ServiceOutcome> outcomes = service.type().results();
        try {
            ServiceOutcome outcome = counters.time(() -> outcomeOf(type, handler));
            byte[] json = OutcomeJson.encode(service.declarations(), outcome, CallMemory.PROCESS);
            if (outcome instanceof ServiceOutcome.Result result) {
                type.resultTrip().check(result.value);
            }
            counters.ended(outcome);
            return new EncodedOutcome(json, outcomes);
        } catch (Exception | Error e) {
            counters.failed("The " + type + " failed. Cause: " + Causes.describe(e, type.type()));
            throw e;
        }
    }

    private ServiceOutcome outcomeOf(RequestType type, Callable<?> handler) throws Exception {
        try {
            return new ServiceOutcome.Result(type.name(), handler.call(), null);
        } catch (RuntimeException e) {
            return service.declarations().exactFailureOf(e).orElseThrow(() -> e);
        }
    }

    @Override
    public final Optional<String> waitKeyOfRead(Query<?> query) {
        return query.waitKey();
    }
}
