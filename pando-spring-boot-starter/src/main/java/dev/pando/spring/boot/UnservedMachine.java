package dev.pando.spring.boot;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The handle of a state machine on an instance that runs none: see {@link WitnessBean} and {@link AbsentMember}. It
 * rejects every command and query. Immutable.
 *
 * @param reason the message of each rejection
 */
record UnservedMachine<C, R>(MachineType<C, R> type, String reason) implements Machine<C, R> {
    @Override
    public R submit(C command) {
        throw rejection();
    }

    @Override
    public R submit(C command, Duration timeout) {
        throw rejection();
    }

    @Override
    public CompletableFuture<R> submitAsync(C command) {
        return CompletableFuture.failedFuture(rejection());
    }

    @Override
    public R read(C query) {
        throw rejection();
    }

    @Override
    public R read(C query, Consistency consistency) {
        throw rejection();
    }

    @Override
    public CompletableFuture<R> readAsync(C query, Consistency consistency) {
        return CompletableFuture.failedFuture(rejection());
    }

    @Override
    @SuppressWarnings("unchecked") // no query is read, and no result is returned
    public <Q, A> Queries<Q, A> queries(QueryType<Q, A> queryType) {
        return (Queries<Q, A>) this;
    }

    private IllegalStateException rejection() {
        return new IllegalStateException(reason);
    }
}
