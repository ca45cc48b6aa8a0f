package dev.pando.runtime.local;

import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.Queries;
import dev.pando.RaftException;
import dev.pando.internal.argument.Payloads;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.Reads;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.statemachine.query.MachineQuery;
import dev.pando.runtime.statemachine.query.MachineReader;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The {@link Queries} handle for a state machine of a member in this process. Called by any thread. */
class LocalQueries<Q, A> implements Queries<Q, A> {
    private final MachineType<?, ?> machine;
    private final int id;
    private final boolean isTyped;
    private final LocalSync sync;
    private final MachineReader reader;

    /** @param isTyped whether the queries are of the state machine's separate query type */
    LocalQueries(MachineType<?, ?> machine, boolean isTyped, LocalSync sync, MachineReader reader) {
        this.machine = machine;
        this.id = machine.id();
        this.isTyped = isTyped;
        this.sync = sync;
        this.reader = reader;
    }

    LocalQueries(LocalQueries<Q, A> original) {
        this(original.machine, original.isTyped, original.sync, original.reader);
    }

    /** Returns the handle for the same state machine's separate query type. */
    final <T, U> Queries<T, U> typed() {
        return new LocalQueries<>(machine, true, sync, reader);
    }

    @Override
    public final A read(Q query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    @Override
    public final A read(Q query, Consistency consistency) {
        sync.guard().check();
        return readWithin(query, consistency, sync.timeoutMs());
    }

    @Override
    public final A read(Q query, Consistency consistency, Duration timeout) {
        sync.guard().check();
        return readWithin(query, consistency, Timeouts.toMillis(timeout));
    }

    private A readWithin(Q query, Consistency consistency, long timeoutMs) {
        MachineQuery<Q> request = request(query, OptionalLong.empty());
        CompletableFuture<Long> barrier = barrier(consistency);
        CompletableFuture<A> read = start(request, barrier);
        return Reads.await(read, timeoutMs, () -> explainTimeout(read, barrier, timeoutMs));
    }

    /** Returns an exception that names the step at which a read is waiting. */
    private RaftException explainTimeout(CompletableFuture<A> read, CompletableFuture<Long> barrier, long timeoutMs) {
        String prefix = Reads.timedOut(machine, timeoutMs);
        if (!barrier.isDone() || barrier.isCompletedExceptionally()) {
            return new NoLeaderException(
                    prefix
                            + "no leader confirmed it. Try again; if the problem persists, check that a majority of the voters is running.");
        }
        if (reader.running().isSlow(read)) {
            return Reads.slowQuery(machine, timeoutMs);
        }
        if (reader.running().isLoopHeld()) {
            return Reads.behindSlowQuery(machine, timeoutMs);
        }
        long appliedIndex = reader.appliedIndex();
        long requiredIndex = barrier.join();
        if (appliedIndex < requiredIndex) {
            return Reads.behindBacklog(machine, timeoutMs, appliedIndex, requiredIndex);
        }
        return new NoLeaderException(prefix + "this member's state machines were restoring, replaying the log, or busy"
                + " with other calls. Try again, or pass a longer timeout.");
    }

    @Override
    public final CompletableFuture<A> readAsync(Q query, Consistency consistency) {
        return start(request(query, OptionalLong.empty()), barrier(consistency));
    }

    @Override
    public final Optional<A> await(Q query, Duration timeout) {
        sync.guard().check();
        return Reads.await(awaitAsync(query, timeout), Long.MAX_VALUE);
    }

    @Override
    public final CompletableFuture<Optional<A>> awaitAsync(Q query, Duration timeout) {
        long timeoutNanos = Timeouts.toNanos(timeout);
        MachineQuery<Q> request = request(query, OptionalLong.of(reader.nanoTime() + timeoutNanos));
        CompletableFuture<A> read = start(request, barrier(Consistency.LINEARIZABLE));
        CompletableFuture<Optional<A>> result = sync.guard().newFuture();
        CompletableFuture<?> unused =
                read.whenComplete((value, failure) -> Futures.complete(result, Optional.ofNullable(value), failure));
        // The reader ends the wait by itself, unless there is no leader or the state machine is stuck.
        EventLoop.Timer timer =
                sync.schedule(Math.max(timeoutNanos, Reads.FIRST_RUN_NANOS), () -> result.complete(Optional.empty()));
        unused = result.whenComplete((value, failure) -> {
            timer.cancel();
            read.cancel(false);
        });
        return result;
    }

    private MachineQuery<Q> request(Q query, OptionalLong waitUntilNanos) {
        Objects.requireNonNull(query, "The query must not be null.");
        return new MachineQuery<>(id, isTyped, Payloads.copyOfQuery(query), waitUntilNanos);
    }

    /** Returns the index that a read at this consistency must see. */
    private CompletableFuture<Long> barrier(Consistency consistency) {
        Objects.requireNonNull(consistency, "The consistency must not be null.");
        return consistency == Consistency.LOCAL
                ? CompletableFuture.completedFuture(0L)
                : sync.internalBarrier(consistency == Consistency.LEASE);
    }

    private CompletableFuture<A> start(MachineQuery<Q> request, CompletableFuture<Long> barrier) {
        CompletableFuture<A> result = sync.guard().newFuture();
        if (request.waitUntilNanos().isEmpty()) {
            sync.finishBeforeStop(result);
        }
        CompletableFuture<?> unused = barrier.whenComplete((index, failure) -> {
            if (failure == null) {
                reader.read(request, index, result);
            } else {
                result.completeExceptionally(failure);
            }
        });
        unused = result.whenComplete((value, failure) -> barrier.cancel(false)); // the barrier is no longer needed
        return result;
    }

    @Override
    public final String toString() {
        return (isTyped ? "Queries[" : "Machine[") + machine.name() + ", member=" + sync.member() + "]";
    }
}
