package dev.pando.runtime.append;

import dev.pando.MachineType;
import dev.pando.RaftException;
import dev.pando.internal.CommandOutcome;

/** A command of one of this member's callers, on its way into the log, and then to its machine. */
public final class PendingCommand<R> extends PendingAppend<R> {
    private final Target<?, R> target;

    /** What all commands for one machine of a member have in common. */
    public static final class Target<C, R> {
        private final MachineType<C, R> type;
        private final int id;
        private final PendingBytesLimiter room;

        public Target(MachineType<C, R> type, PendingBytesLimiter room) {
            this.type = type;
            this.id = type.id();
            this.room = room;
        }

        /** The number that they carry in the log. */
        public int id() {
            return id;
        }

        public PendingCommand<R> pending(C command) {
            return new PendingCommand<>(this, type.commands().encode(command));
        }
    }

    private PendingCommand(Target<?, R> target, byte[] payload) {
        super(payload);
        this.target = target;
    }

    @Override
    int machine() {
        return target.id;
    }

    @Override
    PendingBytesLimiter room() {
        return target.room;
    }

    /** The machine has carried it out. */
    @SuppressWarnings("unchecked") // the machine of this type did
    void carriedOut(CommandOutcome<?> outcome) {
        CommandOutcome<R> ours = (CommandOutcome<R>) outcome;
        try {
            complete(ours.get());
        } catch (RaftException e) {
            completeExceptionally(e);
        }
    }

    /** It was carried out before, and this is left of it. */
    void carriedOut(byte[] encoded) {
        try {
            carriedOut(CommandOutcome.decode(encoded, target.type.results()));
        } catch (RuntimeException | Error e) {
            completeExceptionally(e); // the user's codec
        }
    }
}
