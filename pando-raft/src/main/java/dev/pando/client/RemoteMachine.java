package dev.pando.client;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.internal.CommandOutcome;
import dev.pando.internal.Commands;
import dev.pando.internal.Timeouts;
import java.time.Duration;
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
        return result(type, client.submit(type.id(), Commands.encode(type, command), timeoutNanos));
    }

    @Override
    public CompletableFuture<R> submitAsync(C command) {
        CompletableFuture<byte[]> outcome = client.submitAsync(type.id(), Commands.encode(type, command));
        return decoded(outcome, bytes -> result(type, bytes), Runnable::run);
    }

    @Override
    public R read(C query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    @Override
    public R read(C query, Consistency consistency) {
        byte[] encoded = client.read(type, Commands.encode(type, query), consistency);
        return type.results().decode(encoded);
    }

    @Override
    public CompletableFuture<R> readAsync(C query, Consistency consistency) {
        CompletableFuture<byte[]> encoded = client.readAsync(type, Commands.encode(type, query), consistency);
        return decoded(encoded, type.results()::decode, client.callbacks());
    }

    /** Decodes a command's result, or throws the command's rejection. */
    static <R> R result(MachineType<?, R> type, byte[] outcome) {
        return CommandOutcome.decode(outcome, type.results()).get();
    }

    /**
     * Returns a future of the decoded result. Cancelling it cancels {@code encoded}.
     *
     * @param executor decodes the result and completes the future
     */
    static <R> CompletableFuture<R> decoded(
            CompletableFuture<byte[]> encoded, Function<byte[], R> decoder, Executor executor) {
        CompletableFuture<R> result = new CompletableFuture<>();
        CompletableFuture<?> unused = encoded.whenCompleteAsync(
                (bytes, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                        return;
                    }
                    try {
                        result.complete(decoder.apply(bytes));
                    } catch (RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                },
                executor);
        unused = result.whenComplete((value, failure) -> encoded.cancel(false));
        return result;
    }
}
