package dev.pando.service.calls;

import dev.pando.Codec;
import dev.pando.Machine;
import dev.pando.NotDoneException;
import dev.pando.OverloadedException;
import dev.pando.Queries;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.store.SharedStore;
import dev.pando.service.support.Futures;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.LockedOut;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Submits a command, and submits it again while it is {@link LockedOut}. A later command could overtake it meanwhile,
 * so in a service with a write lock, each command of a thread starts only once its earlier ones have ended. Immutable.
 */
record LockWaits(
        ServiceDefinition service,
        Machine<Command<?>, ServiceOutcome> machine,
        Queries<Query<?>, EncodedOutcome> queries) {
    private static final Query<?> TURN = new QueryCodec.OfTool(BuiltIn.awaitTurn());

    /** Bounds the commands of the process that wait for earlier ones, which the member has not counted yet. */
    private static final Semaphore QUEUED_BYTES = new Semaphore(32 << 20);

    private static final int BYTES_PER_CALL = 600;

    /** Completes once all asynchronous commands of the thread have ended. */
    private static final ThreadLocal<CompletableFuture<?>> EARLIER =
            ThreadLocal.withInitial(() -> CompletableFuture.completedFuture(true));

    /** @param timeout null for the default */
    ServiceOutcome submit(Command<?> command, @Nullable Duration timeout) {
        if (service.hasWriteLock() && !isOfStore(command)) {
            awaitEarlier(
                    Objects.requireNonNullElseGet(timeout, () -> Raft.options().appendTimeout()));
        }
        return LockedOut.untilRun(
                timeout,
                left -> left == null ? machine.submit(command) : machine.submit(command, left),
                LockWaits::waitIn,
                wait -> queries.await(TURN, wait));
    }

    private static void awaitEarlier(Duration timeout) {
        try {
            EARLIER.get().get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotDoneException("The command was not run, because its thread was interrupted.");
        } catch (ExecutionException | TimeoutException e) {
            throw new NotDoneException(
                    "The command was not run, because earlier ones of its thread are still waiting.");
        }
    }

    CompletableFuture<ServiceOutcome> submitAsync(Command<?> command) {
        if (!service.hasWriteLock() || isOfStore(command)) {
            return machine.submitAsync(command);
        }
        Codec<Command<?>> codec = service.type().commands();
        byte[] encoded = codec.encode(command); // the caller may change its object after this call
        CompletableFuture<?> earlier = EARLIER.get();
        Supplier<CompletableFuture<ServiceOutcome>> start = () -> submitInAnyOrder(codec.decode(encoded));
        CompletableFuture<ServiceOutcome> result =
                earlier.isDone() ? start.get() : startAfter(earlier, encoded.length, start);
        // The change of threads keeps a long line of immediate failures from overflowing the stack.
        EARLIER.set(CompletableFuture.allOf(earlier, result).exceptionallyAsync(failure -> null));
        return result;
    }

    private static CompletableFuture<ServiceOutcome> startAfter(
            CompletableFuture<?> earlier, int commandBytes, Supplier<CompletableFuture<ServiceOutcome>> start) {
        int bytes = commandBytes + BYTES_PER_CALL;
        boolean isAdmitted = QUEUED_BYTES.tryAcquire(bytes);
        if (!isAdmitted) {
            throw new OverloadedException("The command was not run, because too many commands wait for earlier ones of"
                    + " their threads. Wait for some results first.");
        }
        Futures.onEnd(earlier, () -> QUEUED_BYTES.release(bytes));
        return Futures.compose(earlier.thenApply(ended -> true), ended -> start.get());
    }

    private static boolean isOfStore(Command<?> command) {
        return command instanceof SharedStore.Request;
    }

    CompletableFuture<ServiceOutcome> submitInAnyOrder(Command<?> command) {
        CompletableFuture<ServiceOutcome> call = machine.submitAsync(command);
        if (!service.hasWriteLock()) {
            return call;
        }
        return Futures.compose(call, outcome -> {
            Optional<Duration> wait = waitIn(outcome);
            if (wait.isEmpty()) {
                return CompletableFuture.completedFuture(outcome);
            }
            return Futures.compose(queries.awaitAsync(TURN, wait.get()), turn -> submitInAnyOrder(command));
        });
    }

    /** A member receives the outcome as the leader has encoded it, and a client receives it decoded. */
    private static Optional<Duration> waitIn(ServiceOutcome outcome) {
        if (outcome instanceof ServiceOutcome.Evaluated evaluated) {
            return LockedOut.waitIn(evaluated.json());
        }
        if (outcome instanceof ServiceOutcome.Failure failure && failure.name().equals(LockedOut.ERROR)) {
            return Optional.of(LockedOut.parseWait(Objects.requireNonNull(failure.message())));
        }
        return Optional.empty();
    }
}
