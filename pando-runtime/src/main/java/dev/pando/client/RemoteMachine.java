package dev.pando.client;

import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import dev.pando.client.append.ClientCommand;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.BlockingGuard;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** A {@link Machine} handle that accesses a cluster's state machine through a client. Thread-safe. */
final class RemoteMachine<C, R> extends RemoteQueries<C, R> implements Machine<C, R> {
    private final MachineType<C, R> type;
    private final ClientCommand.Target<C, R> target;
    private final RemoteClient client;
    private final boolean hasReserve;

    RemoteMachine(MachineType<C, R> type, RemoteClient client, boolean hasReserve) {
        super(
                type,
                false,
                new Channel(
                        client::read,
                        client::callTimeoutNanos,
                        client::readAsync,
                        client.callbacks(),
                        client.guards().machineFutures));
        this.type = type;
        this.target = new ClientCommand.Target<>(type);
        this.client = client;
        this.hasReserve = hasReserve;
    }

    @Override
    public MachineType<C, R> type() {
        return type;
    }

    @Override
    public R submit(C command) {
        return submit(command, client.callTimeoutNanos());
    }

    @Override
    public R submit(C command, Duration timeout) {
        return submit(command, Timeouts.toNanos(timeout));
    }

    private R submit(C command, long timeoutNanos) {
        return target.decode(client.submit(target.blocking(command), timeoutNanos));
    }

    @Override
    public CompletableFuture<R> submitAsync(C command) {
        return client.submitAsync(target.shared(command, client.guards().machineFutures), hasReserve);
    }

    @Override
    public Machine<C, R> withReserve() {
        return new RemoteMachine<>(type, client, true);
    }

    @Override
    public <Q, A> Queries<Q, A> queries(QueryType<Q, A> queryType) {
        return typed(Objects.requireNonNull(queryType, "type"));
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
