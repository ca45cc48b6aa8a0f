package dev.pando.runtime.append;

import dev.pando.MachineType;
import dev.pando.RaftException;
import dev.pando.internal.command.CallTimes;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.command.Commands;
import dev.pando.internal.command.TimedFuture;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.service.TimedCall;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A {@link PendingAppend} of a state machine command. It completes with the command's result. */
public final class PendingCommand<R> extends PendingAppend<R> implements TimedCall.Source {
    private final Target<?, R> target;
    private final boolean isUrgent;
    private final @Nullable CallTimes times;
    private final int caller = (int) Thread.currentThread().threadId();

    /** What all commands for one state machine of a member share. */
    public static final class Target<C, R> {
        private final MachineType<C, R> type;
        private final int id;
        private final PendingBytesLimiter limiter;
        private final boolean isCleanup;
        private final boolean isService;

        /** @param isCleanup see {@link PendingAppend#isCleanup} */
        public Target(MachineType<C, R> type, PendingBytesLimiter limiter, boolean isCleanup) {
            this.isCleanup = isCleanup;
            this.type = type;
            this.id = type.id();
            this.isService = MachineKinds.isService(MachineKinds.forCalls(type.kind()));
            this.limiter = limiter;
        }

        public PendingCommand<R> pending(C command) {
            return new PendingCommand<>(
                    this, Commands.encode(type, command), type.commands().isUrgent(command));
        }
    }

    private PendingCommand(Target<?, R> target, byte[] payload, boolean isUrgent) {
        super(payload);
        this.isUrgent = isUrgent;
        this.target = target;
        this.times = target.isService ? new CallTimes() : null;
    }

    @Override
    public @Nullable CallTimes times() {
        return times;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> newResult() {
        return times == null ? guard().newFuture() : new TimedFuture<>(guard(), times);
    }

    @Override
    public int machine() {
        return target.id;
    }

    @Override
    PendingBytesLimiter limiter() {
        return target.limiter;
    }

    @Override
    boolean isCleanup() {
        return target.isCleanup;
    }

    @Override
    public boolean isUrgent() {
        return isUrgent;
    }

    @Override
    public int caller() {
        return caller;
    }

    /** Completes the future with the state machine's outcome. */
    @SuppressWarnings("unchecked") // the outcome comes from the state machine of this type
    void completeWith(CommandOutcome<?> outcome) {
        CommandOutcome<R> typed = (CommandOutcome<R>) outcome;
        try {
            complete(typed.get());
        } catch (RaftException e) {
            completeExceptionally(e);
        }
    }

    /** Completes the future with a cached outcome. */
    void completeWith(byte[] encoded) {
        try {
            completeWith(CommandOutcome.decode(encoded, target.type.results()));
        } catch (RuntimeException | Error e) {
            completeExceptionally(e); // the application's codec failed
        }
    }
}
