package dev.pando.recipes;

import static dev.pando.recipes.Arguments.required;

import dev.pando.ClientSession;
import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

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
