package dev.pando.client;

import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import dev.pando.client.request.ClientQuery;
import dev.pando.internal.argument.Payloads;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.command.QueryOutcome;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A {@link Queries} handle that reads from a cluster's state machine through a client. Thread-safe. */
class RemoteQueries<Q, A> implements Queries<Q, A> {
    /** The state machine's name and kind, with the codecs of these queries. */
    private final MachineType<Q, A> type;

    private final boolean isTyped;
    private final Channel channel;

    /**
     * How queries reach a client.
     *
     * @param blocking sends a query and waits for its outcome
     * @param timeoutNanos supplies the default timeout of a blocking read
     * @param async sends a query
     * @param executor decodes the results of asynchronous queries and completes their futures
     */
    record Channel(
            Function<ClientQuery, QueryOutcome> blocking,
            LongSupplier timeoutNanos,
            Function<ClientQuery, CompletableFuture<QueryOutcome>> async,
            Executor executor,
            BlockingGuard guard) {}

    RemoteQueries(MachineType<Q, A> type, boolean isTyped, Channel channel) {
        this.type = type;
        this.isTyped = isTyped;
        this.channel = channel;
    }

    /** Returns the handle for the same state machine's separate query type. */
    final <T, U> Queries<T, U> typed(QueryType<T, U> codecs) {
        return new RemoteQueries<>(
                new MachineType<>(type.name(), codecs.queries(), codecs.results(), type.kind()), true, channel);
    }

    @Override
    public final A read(Q query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    @Override
    public final A read(Q query, Consistency consistency) {
        return read(query, consistency, Duration.ofNanos(channel.timeoutNanos().getAsLong()));
    }

    @Override
    public final A read(Q query, Consistency consistency, Duration timeout) {
        return run(query, consistency, false, Timeouts.toNanos(timeout)).get(type);
    }

    @Override
    public final CompletableFuture<A> readAsync(Q query, Consistency consistency) {
        return start(query, consistency, false, Long.MAX_VALUE, outcome -> outcome.get(type));
    }

    @Override
    public final Optional<A> await(Q query, Duration timeout) {
        return Optional.ofNullable(run(query, Consistency.LINEARIZABLE, true, Timeouts.toNanos(timeout))
                .get(type));
    }

    @Override
    public final CompletableFuture<Optional<A>> awaitAsync(Q query, Duration timeout) {
        return start(
                query,
                Consistency.LINEARIZABLE,
                true,
                Timeouts.toNanos(timeout),
                outcome -> Optional.ofNullable(outcome.get(type)));
    }

    private QueryOutcome run(Q query, Consistency consistency, boolean isAwaited, long timeoutNanos) {
        check(query, consistency);
        return channel.blocking()
                .apply(new ClientQuery(type, encode(query), isTyped, consistency, isAwaited, timeoutNanos));
    }

    private <T> CompletableFuture<T> start(
            Q query, Consistency consistency, boolean isAwaited, long timeoutNanos, Function<QueryOutcome, T> decoder) {
        check(query, consistency);
        byte[] encoded;
        try {
            encoded = encode(query);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        ClientQuery call = new ClientQuery(type, encoded, isTyped, consistency, isAwaited, timeoutNanos);
        return RemoteMachine.decoded(channel.async().apply(call), decoder, channel.executor(), channel.guard());
    }

    private static void check(Object query, Consistency consistency) {
        Objects.requireNonNull(query, "The query must not be null.");
        Objects.requireNonNull(consistency, "The consistency must not be null.");
    }

    private byte[] encode(Q query) {
        try {
            byte[] encoded = type.commands().encode(query);
            return Payloads.copyOf(Objects.requireNonNull(encoded, "The codec returned no bytes for the query."));
        } catch (Throwable thrown) {
            throw QueryFailures.forCaller("Encoding a query of state " + type, thrown);
        }
    }

    @Override
    public final String toString() {
        return (isTyped ? "Queries[" : "Machine[") + type.name() + ", through a client]";
    }
}
