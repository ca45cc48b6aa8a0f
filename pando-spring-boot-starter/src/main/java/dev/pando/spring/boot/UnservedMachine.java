package dev.pando.spring.boot;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A witness is a member that votes, but runs no state machines. {@link WitnessBean} gives the application this handle
 * in place of a real one. It rejects every command and query. Immutable.
 */
record UnservedMachine<C, R>(MachineType<C, R> type) implements Machine<C, R> {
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
        return new IllegalStateException("This instance is a witness (pando.witness), so it does not run the state"
                + " machine '" + type.name() + "'. Make the call on a full member.");
    }
}
