package dev.pando.client;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.internal.BlockingGuard;
import dev.pando.internal.CommandOutcome;
import dev.pando.internal.Commands;
import dev.pando.internal.QueryFailures;
import dev.pando.internal.QueryOutcome;
import dev.pando.internal.Timeouts;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** A {@link Machine} handle that accesses a cluster's state machine through a client. Thread-safe. */
final class RemoteMachine<C, R> implements Machine<C, R> {
    private final MachineType<C, R> type;
    private final RemoteClient client;

    RemoteMachine(MachineType<C, R> type, RemoteClient client) {
        this.type = type;
        this.client = client;
    }

    @Override
    public MachineType<C, R> type() {
        return type;
    }

    @Override
    public R submit(C command) {
        return submit(command, RemoteClient.REQUEST_TIMEOUT_NANOS);
    }

    @Override
    public R submit(C command, Duration timeout) {
        return submit(command, Timeouts.toNanos(timeout));
    }

    private R submit(C command, long timeoutNanos) {
        return result(type, client.submit(type, Commands.encode(type, command), timeoutNanos));
    }

    @Override
    public CompletableFuture<R> submitAsync(C command) {
        CompletableFuture<byte[]> outcome = client.submitAsync(type, Commands.encode(type, command));
        return decoded(outcome, bytes -> result(type, bytes), Runnable::run, client.guards().machineFutures);
    }

    @Override
    public R read(C query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    @Override
    public R read(C query, Consistency consistency) {
        checkRead(query, consistency);
        return client.read(type, encodeQuery(type, query), consistency).get(type);
    }

    @Override
    public CompletableFuture<R> readAsync(C query, Consistency consistency) {
        return readAsync(
                type,
                query,
                consistency,
                encoded -> client.readAsync(type, encoded, consistency),
                client.callbacks(),
                client.guards().machineFutures);
    }

    /**
     * Encodes a query, sends it, and returns a future of the decoded result.
     *
     * @param executor decodes the result and completes the future
     */
    static <C, R> CompletableFuture<R> readAsync(
            MachineType<C, R> type,
            C query,
            Consistency consistency,
            Function<byte[], CompletableFuture<QueryOutcome>> send,
            Executor executor,
            BlockingGuard guard) {
        checkRead(query, consistency);
        byte[] encoded;
        try {
            encoded = encodeQuery(type, query);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return decoded(send.apply(encoded), outcome -> outcome.get(type), executor, guard);
    }

    private static void checkRead(Object query, Consistency consistency) {
        Objects.requireNonNull(query, "The query must not be null.");
        Objects.requireNonNull(consistency, "The consistency must not be null.");
    }

    private static <C> byte[] encodeQuery(MachineType<C, ?> type, C query) {
        try {
            return Objects.requireNonNull(type.commands().encode(query), "The codec returned no bytes for the query.");
        } catch (Throwable thrown) {
            throw QueryFailures.forCaller("Encoding a query of state " + type, thrown);
        }
    }

    /** Decodes a command's result, or throws the command's rejection. */
    static <R> R result(MachineType<?, R> type, byte[] outcome) {
        return CommandOutcome.decode(outcome, type.results()).get();
    }

    static <E, R> CompletableFuture<R> decoded(
            CompletableFuture<E> encoded, Function<E, R> decoder, Executor executor) {
        return decoded(encoded, decoder, executor, BlockingGuard.NONE);
    }

    /**
     * Returns a future of the decoded result. Cancelling it cancels {@code encoded}.
     *
     * @param executor decodes the result and completes the future
     */
    static <E, R> CompletableFuture<R> decoded(
            CompletableFuture<E> encoded, Function<E, R> decoder, Executor executor, BlockingGuard guard) {
        CompletableFuture<R> result = guard.newFuture();
        CompletableFuture<?> unused = encoded.whenCompleteAsync(
                (bytes, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                        return;
                    }
                    try {
                        result.complete(decoder.apply(bytes));
                    } catch (Throwable e) { // the application's codec may throw anything
                        result.completeExceptionally(e);
                    }
                },
                executor);
        unused = result.whenComplete((value, failure) -> encoded.cancel(false));
        return result;
    }
}
