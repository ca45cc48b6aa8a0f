package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.ClientSession;
import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.recipes.call.Arguments;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One write of an external caller, such as an HTTP client, that may retry it through any member. The caller identifies
 * the write by a {@link ClientSession} and a sequence number. The write then takes effect once, and each retry gets the
 * same result. {@link MapWrite} does the same for a map.
 *
 * <p>Use a handle from {@link #locks}, {@link #queue} or {@link #counter} for exactly one write that does not wait. For a
 * request that waits for a lock or an item, see {@link #confirmLockAsync} and {@link #confirmTakeAsync}.
 *
 * <p>A caller may <i>reuse</i> a number for a different write by mistake. To detect that, a retry is compared with the
 * number's log entry. Once that entry is compacted, a retry fails with {@link dev.pando.OutcomeUnknownException}.
 *
 * @apiNote Application API.
 */
public final class NumberedRequest {
    private static final long NO_TOKEN = 0;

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
        return new ReplicatedLock(new NumberedHandle<>(ReplicatedLock.type(name)));
    }

    public ReplicatedQueue queue(String name) {
        return new ReplicatedQueue(new NumberedHandle<>(ReplicatedQueue.type(name)));
    }

    public ReplicatedCounter counter(String name) {
        return new ReplicatedCounter(new NumberedHandle<>(ReplicatedCounter.type(name)));
    }

    /**
     * Records the outcome of a wait for a lock under this request's number. A wait takes several commands, but a number
     * covers only one. So first wait without a number, with {@link ReplicatedLock#acquireUnmanagedAsync} and a short
     * lease, and then call this method.
     *
     * <p>If the wait obtained the lock, this call starts the whole lease. Otherwise it makes a last attempt to lock.
     * If an earlier attempt of the request has used the number, this call only returns that attempt's result.
     *
     * @param token the token that the wait obtained, if any. If the result has another token, unlock this one. Do not
     *     unlock it if the outcome is unknown
     * @return a future of the holder, which is empty if the request did not acquire the lock
     */
    public CompletableFuture<Optional<LockHolder>> confirmLockAsync(
            String table, String name, String owner, Duration lease, OptionalLong token) {
        required(table, "table");
        Arguments.text(name, "name");
        Arguments.text(owner, "owner");
        required(token, "token");
        long leaseMs = Durations.leaseMs(lease);
        Function<OptionalLong, LockCommand> commandFor = held -> held.isPresent()
                ? new LockCommand.Confirm(new LockCommand.Renew(name, held.getAsLong(), leaseMs), owner)
                : new LockCommand.TryLock(name, owner, leaseMs);
        return confirm(ReplicatedLock.type(table), token, commandFor, NumberedRequest::holderToken)
                .thenApply(result -> Optional.ofNullable(result.done() ? result.holder() : null));
    }

    private static long holderToken(LockCommand.Result result) {
        LockHolder holder = result.holder();
        return holder == null ? NO_TOKEN : holder.token();
    }

    /** Like {@link #confirmLockAsync}, for a wait with {@link ReplicatedQueue#takeAsync(Duration, Duration)}. */
    public CompletableFuture<Optional<QueueItem>> confirmTakeAsync(String queue, Duration lease, OptionalLong token) {
        required(queue, "queue");
        required(token, "token");
        long leaseMs = Durations.leaseMs(lease);
        Function<OptionalLong, QueueCommand> commandFor = held -> held.isPresent()
                ? new QueueCommand.ConfirmTake(held.getAsLong(), leaseMs)
                : new QueueCommand.Take(leaseMs);
        return confirm(ReplicatedQueue.type(queue), token, commandFor, QueueCommand.Result::number)
                .thenApply(result -> Optional.ofNullable(result.item()));
    }

    /**
     * Submits the command that ends a wait, and checks that the number was not reused.
     *
     * <p>Each attempt of a request waits separately, so the attempts' commands may differ in their token. The number's
     * log entry belongs to this request if it has this attempt's token, the token in the result, or no token.
     */
    private <C, R> CompletableFuture<R> confirm(
            MachineType<C, R> type,
            OptionalLong token,
            Function<OptionalLong, C> commandFor,
            ToLongFunction<R> tokenOf) {
        CompletableFuture<R> call = session.machine(type, number).submitAsync(commandFor.apply(token));
        CompletableFuture<CompletableFuture<Boolean>> reuseCheck = call.handle((result, failure) -> {
            if (!hasOutcome(failure)) {
                return CompletableFuture.completedFuture(false);
            }
            OptionalLong resultToken = failure == null ? OptionalLong.of(tokenOf.applyAsLong(result)) : token;
            List<C> ownCommands = Stream.of(token, resultToken, OptionalLong.empty())
                    .distinct()
                    .map(commandFor)
                    .toList();
            return entryDiffersFromAll(type, ownCommands);
        });
        CompletableFuture<Boolean> isReused = reuseCheck.thenCompose(Function.identity());
        return failIfReused(call, isReused);
    }

    /** Compares the number's log entry with one command after another, until one matches. */
    private <C> CompletableFuture<Boolean> entryDiffersFromAll(MachineType<C, ?> type, List<C> commands) {
        CompletableFuture<Boolean> differs = CompletableFuture.completedFuture(true);
        for (C command : commands) {
            differs = andEntryDiffers(differs, type, command);
        }
        return differs;
    }

    /**
     * Returns whether a condition holds and the number's log entry differs from a command. Like {@code &&}, it compares
     * only if the condition holds.
     */
    private <C> CompletableFuture<Boolean> andEntryDiffers(
            CompletableFuture<Boolean> condition, MachineType<C, ?> type, C command) {
        return condition.thenCompose(holds -> {
            if (!holds) {
                return CompletableFuture.completedFuture(false);
            }
            return session.isReused(number, type, command);
        });
    }

    private <R> CompletableFuture<R> failIfReused(CompletableFuture<R> call, CompletableFuture<Boolean> reuseCheck) {
        return reuseCheck.thenCompose(isReused -> isReused ? CompletableFuture.failedFuture(ifReused.get()) : call);
    }

    /**
     * Returns whether a call ended with the outcome of an applied command: a result, a rejection, or a result that
     * cannot be decoded. If the number was reused, that outcome is another command's.
     *
     * @param failure null if the call succeeded
     */
    private static boolean hasOutcome(@Nullable Throwable failure) {
        if (failure == null) {
            return true;
        }
        Throwable cause = Calls.cause(failure);
        return cause instanceof CommandRejectedException || Calls.isForeignResult(cause);
    }

    @Override
    public String toString() {
        return "NumberedRequest[" + number + " in " + session + "]";
    }

    /** Submits each command under the request's number, and checks that the result belongs to that command. */
    private final class NumberedHandle<C, R> implements Machine<C, R> {
        private final MachineType<C, R> type;

        NumberedHandle(MachineType<C, R> type) {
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
            return checkedBlocking(command, () -> numbered().submit(command));
        }

        @Override
        public R submit(C command, Duration timeout) {
            return checkedBlocking(command, () -> numbered().submit(command, timeout));
        }

        private R checkedBlocking(C command, Supplier<R> call) {
            CompletableFuture<R> outcome = Calls.start(() -> CompletableFuture.completedFuture(call.get()));
            return Calls.result(checked(command, outcome));
        }

        private CompletableFuture<R> checked(C command, CompletableFuture<R> call) {
            CompletableFuture<Boolean> isApplied = call.handle((result, failure) -> hasOutcome(failure));
            CompletableFuture<Boolean> isReused = andEntryDiffers(isApplied, type, command);
            return failIfReused(call, isReused);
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
