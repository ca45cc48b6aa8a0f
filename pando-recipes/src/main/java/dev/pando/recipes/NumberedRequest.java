package dev.pando.recipes;

import static dev.pando.recipes.Arguments.required;

import dev.pando.ClientSession;
import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * One request of an external caller, under a sequence number of a {@link ClientSession}. Each handle that it returns is
 * for one write that does not wait for a lock or an item. A retry of that write, through any member, takes effect once
 * and gets the same result. The retry is compared with the log, so it fails with
 * {@link dev.pando.OutcomeUnknownException} once the entry is compacted. {@link MapWrite} does the same for a map.
 *
 * @apiNote Application API.
 * @since 0.3
 */
public final class NumberedRequest {
    private final ClientSession session;
    private final long number;
    private final Supplier<? extends RuntimeException> ifReused;

    /** @param ifReused creates the failure of a write whose number was used for a different one, and which has no effect */
    public NumberedRequest(ClientSession session, long number, Supplier<? extends RuntimeException> ifReused) {
        this.session = required(session, "session");
        this.number = number;
        this.ifReused = required(ifReused, "ifReused");
    }

    public ReplicatedLock locks(String name) {
        return new ReplicatedLock(new Checked<>(ReplicatedLock.type(name)));
    }

    public ReplicatedQueue queue(String name) {
        return new ReplicatedQueue(new Checked<>(ReplicatedQueue.type(name)));
    }

    public ReplicatedCounter counter(String name) {
        return new ReplicatedCounter(new Checked<>(ReplicatedCounter.type(name)));
    }

    /**
     * Ends a wait for a lock under this request's number. First wait with {@link ReplicatedLock#acquireUnmanagedAsync},
     * for a short lease. This call then starts the whole lease or, without a token, makes a last attempt to lock. If the
     * number is already used, it only returns the first result. Needs protocol level 4.
     *
     * @param token the token that the wait obtained, if any. Unlock it if the result has another, but not if the outcome
     *     is unknown
     * @return a future of the holder, which is empty if the request did not acquire the lock
     * @since 0.4
     */
    public CompletableFuture<Optional<LockHolder>> confirmLockAsync(
            String table, String name, String owner, Duration lease, OptionalLong token) {
        required(table, "table");
        Arguments.text(name, "name");
        Arguments.text(owner, "owner");
        required(token, "token");
        long leaseMs = Durations.leaseMs(lease);
        return confirm(
                        ReplicatedLock.type(table),
                        token,
                        held -> held.isPresent()
                                ? new LockCommand.Confirm(new LockCommand.Renew(name, held.getAsLong(), leaseMs), owner)
                                : new LockCommand.TryLock(name, owner, leaseMs),
                        result -> Optional.ofNullable(result.holder())
                                .map(LockHolder::token)
                                .orElse(0L))
                .thenApply(result -> Optional.ofNullable(result.done() ? result.holder() : null));
    }

    /**
     * Like {@link #confirmLockAsync}, for a wait with {@link ReplicatedQueue#takeAsync(Duration, Duration)}. Needs
     * protocol level 4.
     *
     * @since 0.4
     */
    public CompletableFuture<Optional<QueueItem>> confirmTakeAsync(String queue, Duration lease, OptionalLong token) {
        required(queue, "queue");
        required(token, "token");
        long leaseMs = Durations.leaseMs(lease);
        return confirm(
                        ReplicatedQueue.type(queue),
                        token,
                        held -> held.isPresent()
                                ? new QueueCommand.ConfirmTake(held.getAsLong(), leaseMs)
                                : new QueueCommand.Take(leaseMs),
                        QueueCommand.Result::number)
                .thenApply(result -> Optional.ofNullable(result.item()));
    }

    /**
     * Submits the command that ends a wait. Another attempt of the same request may have used the number, with the token
     * in the result or with none. Only a command other than those means that the number was reused.
     */
    private <C, R> CompletableFuture<R> confirm(
            MachineType<C, R> type, OptionalLong token, Function<OptionalLong, C> command, ToLongFunction<R> tokenOf) {
        CompletableFuture<R> call = session.machine(type, number).submitAsync(command.apply(token));
        return call.handle((result, failure) -> {
                    if (failure != null && !Checked.isOutcome(Calls.cause(failure))) {
                        return CompletableFuture.completedFuture(false);
                    }
                    OptionalLong recorded = failure == null ? OptionalLong.of(tokenOf.applyAsLong(result)) : token;
                    Stream<OptionalLong> tokens = Stream.of(token, recorded, OptionalLong.empty());
                    return isUsedForNoneOf(type, tokens.distinct().map(command).toList());
                })
                .thenCompose(Function.identity())
                .thenCompose(isReused -> isReused ? CompletableFuture.failedFuture(ifReused.get()) : call);
    }

    private <C> CompletableFuture<Boolean> isUsedForNoneOf(MachineType<C, ?> type, List<C> commands) {
        CompletableFuture<Boolean> differs = CompletableFuture.completedFuture(true);
        for (C command : commands) {
            differs = differs.thenCompose(soFar ->
                    soFar ? session.isReused(number, type, command) : CompletableFuture.completedFuture(false));
        }
        return differs;
    }

    @Override
    public String toString() {
        return "NumberedRequest[" + number + " in " + session + "]";
    }

    /** Submits each command under the request's number, and checks that the result belongs to that command. */
    private final class Checked<C, R> implements Machine<C, R> {
        private final MachineType<C, R> type;

        Checked(MachineType<C, R> type) {
            this.type = type;
        }

        private Machine<C, R> numbered() {
            return session.machine(type, number);
        }

        @Override
        public MachineType<C, R> type() {
            return type;
        }

        @Override
        public CompletableFuture<R> submitAsync(C command) {
            return checked(command, numbered().submitAsync(command));
        }

        @Override
        public R submit(C command) {
            return checkedNow(command, () -> numbered().submit(command));
        }

        @Override
        public R submit(C command, Duration timeout) {
            return checkedNow(command, () -> numbered().submit(command, timeout));
        }

        private R checkedNow(C command, Supplier<R> call) {
            return Calls.result(checked(command, Calls.start(() -> CompletableFuture.completedFuture(call.get()))));
        }

        private CompletableFuture<R> checked(C command, CompletableFuture<R> call) {
            return call.handle((result, failure) -> failure == null || isOutcome(Calls.cause(failure)))
                    .thenCompose(hasOutcome -> hasOutcome
                            ? session.isReused(number, type, command)
                            : CompletableFuture.completedFuture(false))
                    .thenCompose(isReused -> isReused ? CompletableFuture.failedFuture(ifReused.get()) : call);
        }

        /** Returns whether a failure may stem from another command: its rejection, or a result that cannot be decoded. */
        private static boolean isOutcome(Throwable failure) {
            return failure instanceof CommandRejectedException || Calls.isForeignResult(failure);
        }

        @Override
        public R read(C query) {
            return numbered().read(query);
        }

        @Override
        public R read(C query, Consistency consistency) {
            return numbered().read(query, consistency);
        }

        @Override
        public CompletableFuture<R> readAsync(C query, Consistency consistency) {
            return numbered().readAsync(query, consistency);
        }
    }
}
