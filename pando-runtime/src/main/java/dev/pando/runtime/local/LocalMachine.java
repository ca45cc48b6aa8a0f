package dev.pando.runtime.local;

import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import dev.pando.runtime.append.PendingCommand;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The {@link Machine} handle for a state machine of a member in this process. Called by any thread. */
final class LocalMachine<C, R> extends LocalQueries<C, R> implements Machine<C, R> {
    private final MachineType<C, R> type;
    private final PendingCommand.Target<C, R> target;
    private final LocalLog log;
    private final long timeoutMs;
    private final boolean hasReserve;

    LocalMachine(MachineType<C, R> type, LocalLog log, LocalSync sync, StateMachineRunner runner, long timeoutMs) {
        super(type, false, sync, runner.reader());
        this.type = type;
        this.target = log.target(type);
        this.log = log;
        this.timeoutMs = timeoutMs;
        this.hasReserve = false;
    }

    private LocalMachine(LocalMachine<C, R> withoutReserve) {
        super(withoutReserve);
        this.type = withoutReserve.type;
        this.target = withoutReserve.target;
        this.log = withoutReserve.log;
        this.timeoutMs = withoutReserve.timeoutMs;
        this.hasReserve = true;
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
        return log.submitAsync(target.pending(command), hasReserve);
    }

    @Override
    public Machine<C, R> withReserve() {
        return new LocalMachine<>(this);
    }

    @Override
    public <Q, A> Queries<Q, A> queries(QueryType<Q, A> queryType) {
        Objects.requireNonNull(queryType, "type");
        return typed();
    }
}
