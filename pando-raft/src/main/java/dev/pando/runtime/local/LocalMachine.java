package dev.pando.runtime.local;

import dev.pando.Consistency;
import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.internal.Futures;
import dev.pando.runtime.append.PendingCommand;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The {@link Machine} handle for a state machine of a member in this process. Called by any thread. */
final class LocalMachine<C, R> implements Machine<C, R> {
    private final MachineType<C, R> type;
    private final PendingCommand.Target<C, R> target;
    private final LocalLog log;
    private final LocalSync sync;
    private final StateMachineRunner runner;
    private final long timeoutMs;

    LocalMachine(MachineType<C, R> type, LocalLog log, LocalSync sync, StateMachineRunner runner, long timeoutMs) {
        this.type = type;
        this.target = log.target(type);
        this.log = log;
        this.sync = sync;
        this.runner = runner;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public MachineType<C, R> type() {
        return type;
    }

    @Override
    public R submit(C command) {
        return submit(command, Duration.ofMillis(timeoutMs));
    }

    @Override
    public R submit(C command, Duration timeout) {
        return log.submit(target.pending(command), timeout);
    }

    @Override
    public CompletableFuture<R> submitAsync(C command) {
        return log.submitAsync(target.pending(command));
    }

    @Override
    public R read(C query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    @Override
    public R read(C query, Consistency consistency) {
        sync.guard().check();
        CompletableFuture<R> result = readAsync(query, consistency);
        return Futures.await(
                result,
                timeoutMs,
                () -> {
                    result.cancel(false);
                    return new NoLeaderException(
                            "The read timed out: no leader confirmed it, or this member has not applied"
                                    + " enough of the log. Try again; if the problem persists, check that a"
                                    + " majority of the voters is running.");
                },
                e -> {
                    result.cancel(false);
                    return new InterruptedOperationException(
                            "The thread was interrupted while waiting for a read. Retrying is safe.", e);
                });
    }

    @Override
    public CompletableFuture<R> readAsync(C query, Consistency consistency) {
        Objects.requireNonNull(query, "The query must not be null.");
        Objects.requireNonNull(consistency, "The consistency must not be null.");
        CompletableFuture<R> result = sync.guard().newFuture();
        if (consistency == Consistency.LOCAL) {
            runner.reader().read(target.id(), query, 0, result);
            return result;
        }
        CompletableFuture<Long> barrier = sync.barrierAsync(consistency == Consistency.LEASE);
        barrier.whenComplete((index, failure) -> {
            if (failure == null) {
                runner.reader().read(target.id(), query, index, result);
            } else {
                result.completeExceptionally(failure);
            }
        });
        result.whenComplete((value, failure) -> barrier.cancel(false)); // the barrier is no longer needed
        return result;
    }
}
