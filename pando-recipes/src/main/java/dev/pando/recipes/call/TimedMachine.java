package dev.pando.recipes.call;

import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Queries;
import dev.pando.QueryType;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A state machine handle that replaces the default timeout of blocking commands and reads. Thread-safe. */
public final class TimedMachine<C, R> implements Machine<C, R> {
    private final Machine<C, R> machine;
    private final Duration defaultTimeout;

    /** @throws IllegalArgumentException if the timeout is below 1 ms */
    public TimedMachine(Machine<C, R> machine, Duration timeout) {
        this.machine = machine instanceof TimedMachine<C, R> timed ? timed.machine : machine;
        this.defaultTimeout = Duration.ofMillis(Durations.toMs(timeout, "timeout", 1));
    }

    /** Returns a state machine's name, and its timeout if it has its own, for a recipe's {@code toString}. */
    public static String describe(Machine<?, ?> machine) {
        return machine.type().name()
                + (machine instanceof TimedMachine<?, ?> timed ? ", timeout=" + timed.defaultTimeout : "");
    }

    /** Runs a query of a separate type, with the handle's timeout if it has its own. */
    public static <Q, A> A read(Machine<?, ?> machine, QueryType<Q, A> type, Q query) {
        return machine instanceof TimedMachine<?, ?> timed
                ? machine.queries(type).read(query, timed.defaultTimeout)
                : machine.queries(type).read(query);
    }

    @Override
    public <Q, A> Queries<Q, A> queries(QueryType<Q, A> type) {
        return machine.queries(type);
    }

    @Override
    public MachineType<C, R> type() {
        return machine.type();
    }

    @Override
    public R submit(C command) {
        return submit(command, defaultTimeout);
    }

    @Override
    public R submit(C command, Duration timeout) {
        return machine.submit(command, timeout);
    }

    @Override
    public CompletableFuture<R> submitAsync(C command) {
        return machine.submitAsync(command);
    }

    @Override
    public Machine<C, R> withReserve() {
        return new TimedMachine<>(machine.withReserve(), defaultTimeout);
    }

    @Override
    public R read(C query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    @Override
    public R read(C query, Consistency consistency) {
        return read(query, consistency, defaultTimeout);
    }

    @Override
    public R read(C query, Consistency consistency, Duration timeout) {
        return machine.read(query, consistency, timeout);
    }

    @Override
    public CompletableFuture<R> readAsync(C query, Consistency consistency) {
        return machine.readAsync(query, consistency);
    }

    @Override
    public Optional<R> await(C query, Duration timeout) {
        return machine.await(query, timeout);
    }

    @Override
    public CompletableFuture<Optional<R>> awaitAsync(C query, Duration timeout) {
        return machine.awaitAsync(query, timeout);
    }
}
