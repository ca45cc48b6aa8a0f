package dev.pando.runtime.statemachine.halt;

import dev.pando.CorruptStoreException;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.internal.format.Remedy;
import dev.pando.internal.service.EffectMismatchException;
import dev.pando.internal.service.OutsideEditException;
import dev.pando.runtime.divergence.ChangedResultException;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import org.jspecify.annotations.Nullable;

/**
 * Why one state machine applies no more entries on this member.
 *
 * @param machine the state machine's id
 * @param name its name; empty if this member does not know it
 * @param index the first entry that it has not applied, or the index at which its state is missing or wrong
 * @param cause the exception from the application's code, if there is one
 * @param deadlineMs the deadline that failed, if that is the reason
 */
public record Halt(
        int machine,
        String name,
        long index,
        Reason reason,
        String message,
        @Nullable Throwable cause,
        long deadlineMs) {
    /** The part of the message that is cached with each command that waits for the halt to end. */
    private static final int MAX_CACHED_CHARS = 650;

    /** Ends the message of {@link Reason#REPLACING}. A leader of an older version takes no snapshot on request. */
    public static final String REPAIR = "The member replaces its state with a snapshot from a healthy leader."
            + " If it stays halted, "
            + RejectionMarks.WRONG_SNAPSHOT + " after a further command, or replace the member.";

    /** Keeps the caller of a command that the state machine has passed over from submitting a duplicate. */
    private static final String COMMITTED =
            " A command that fails with this error is committed, and takes effect when the"
                    + " halt ends unless an operator drops it, so do not submit it again.";

    private static final String FREE_SPACE = " Its disk is full: free some space, and the member continues by itself.";

    static final String CORRECT_MIGRATION = "Correct the migration, and restart the member.";

    public enum Reason {
        /** The state machine could not apply the entry, or is not registered. */
        ENTRY,
        /** The state machine could not handle a deadline that was due at the entry. */
        DEADLINE,
        /** A migration of a service has failed at the entry, and would fail again at the next command. */
        MIGRATION,
        /** The entry is an effect whose result this member cannot reproduce. {@code MismatchRepair} ends the halt. */
        MISMATCH,
        /** The entry is raw, and the cluster has not decided yet that its log belongs to state machines. */
        RAW_ENTRY,
        /** The state machine has no state to read: it could not be created, or failed to restore or to replay. */
        NO_STATE,
        /** The state machine's store is corrupt, and {@code StoreRepair} will rebuild it. */
        CORRUPT,
        /** The state machine's results differ from those of the voters. Only an operator ends this halt. */
        DIVERGED,
        /** The state is being replaced by the leader's, because an operator or the cluster has decided so. */
        REPLACING,
        /** The entry is a request to skip a command whose effect is already in this member's snapshot. */
        LATE_SKIP
    }

    public Halt(int machine, String name, long index, Reason reason, String message, @Nullable Throwable cause) {
        this(machine, name, index, reason, message, cause, StateMachine.NO_DEADLINE);
    }

    /** Returns the halt of a state machine that has just thrown at an entry. */
    public static Halt afterFailure(HostedMachine<?, ?> machine, long index, Throwable cause) {
        CorruptStoreException corruption = machine.corruption();
        if (corruption != null) {
            return corrupt(machine.type(), index, corruption);
        }
        String name = machine.type().name();
        if (cause instanceof EffectMismatchException) {
            String message = "State machine " + name + " cannot reproduce the leader's result of entry " + index
                    + ", and is halted on this member. " + cause.getMessage() + " No command is lost. The member"
                    + " copies the checkpoint of a member that agrees, after a back-off if it has done so before."
                    + COMMITTED;
            return new Halt(machine.id(), name, index, Reason.MISMATCH, message, cause);
        }
        if (cause instanceof ChangedResultException) {
            String message = "State machine " + name + " is halted on this member. " + cause.getMessage();
            return new Halt(machine.id(), name, index, Reason.NO_STATE, message, null);
        }
        if (machine.hasMigrationFailed() && !FullDisks.hasCaused(cause)) {
            String message = "State machine " + name + " failed to migrate at entry " + index
                    + ", and is halted before it on this member. " + CORRECT_MIGRATION + COMMITTED + " Cause: " + cause;
            return new Halt(machine.id(), name, index, Reason.MIGRATION, message, cause, machine.deadlineMs());
        }
        Reason reason = Reason.ENTRY;
        String task = "apply entry ";
        if (machine.hasDeadlineFailed()) {
            reason = Reason.DEADLINE;
            task = "handle its deadline at entry ";
        } else if (machine.lastCall() == MachineCall.END_BATCH) {
            reason = Reason.NO_STATE;
            task = "store the commands that precede entry ";
        } else if (machine.lastCall() == MachineCall.CHECK_MIGRATIONS) {
            reason = Reason.NO_STATE; // other migrations have produced the state, so it must serve no read
            task = "verify its migrations at entry ";
        }
        String advice = (FullDisks.hasCaused(cause) ? FREE_SPACE : "") + (reason == Reason.NO_STATE ? "" : COMMITTED);
        String message = "State machine " + name + " failed to " + task + index
                + ", and is halted before it on this member." + advice + " Cause: " + machine.lastCall()
                + " threw " + cause;
        return new Halt(machine.id(), name, index, reason, message, cause, machine.deadlineMs());
    }

    /** Returns the halt of a state machine that has no state, because its store has run out of disk space. */
    public static Halt fullDisk(int machine, String name, long index, Throwable cause) {
        String message = "State machine " + name + " is halted on this member." + FREE_SPACE
                + " No command is lost. Cause: " + cause;
        return new Halt(machine, name, Math.max(1, index), Reason.NO_STATE, message, cause);
    }

    public static Halt corrupt(MachineType<?, ?> type, long index, CorruptStoreException cause) {
        boolean isEdited = OutsideEditException.hasCaused(cause);
        String message = "State machine " + type.name() + " is halted on this member, because its store "
                + (isEdited ? "was edited: " : "is corrupt: ")
                + Failures.sentence(Failures.messageOf(cause))
                + " The member rebuilds the store by itself, and no command is lost."
                + (isEdited ? " The edit is discarded." : " Check the member's disk.");
        return new Halt(type.id(), type.name(), Math.max(1, index), Reason.CORRUPT, message, cause);
    }

    /** @param finding a sentence that says how the divergence has shown */
    public static Halt diverged(int machine, String name, long index, MemberId self, String finding) {
        String message = "State machine " + name + " has diverged, and is halted on this member. " + finding
                + " Roll back or fix this member's release, and then replace its state with replaceState()"
                + " (pando replace-state " + self.brief() + ").";
        return new Halt(machine, name, index, Reason.DIVERGED, message, null);
    }

    /** Returns a new exception, so that each caller can add its own stack trace. */
    public MachineHaltedException exception() {
        return exceptionWith(message);
    }

    /** Like {@link #exception}, for a committed command that waits for this halt to end. */
    public MachineHaltedException commandException() {
        return exceptionWith(forCommand(message));
    }

    private MachineHaltedException exceptionWith(String text) {
        return cause == null ? new MachineHaltedException(text, index) : new MachineHaltedException(text, index, cause);
    }

    /** Returns the outcome of the commands that wait for this halt to end. */
    public byte[] encodedCommandOutcome() {
        return CommandOutcome.encodeHalted(index, forCommand(cachedMessage()));
    }

    /** Returns the outcome that replaces a cached result, which may be that of another state machine. */
    public byte[] encodedOutcome() {
        return CommandOutcome.encodeHalted(index, RejectionMarks.RESULT_WITHHELD + cachedMessage());
    }

    private String forCommand(String text) {
        boolean hasAdvice = isFailureAtEntry() && cause != null; // see afterFailure()
        return hasAdvice ? text : Failures.sentence(text) + COMMITTED;
    }

    private String cachedMessage() {
        return message.substring(0, Math.min(message.length(), MAX_CACHED_CHARS));
    }

    /** Returns whether the state machine can serve a read that must see this index. */
    public boolean allowsReadAt(long readIndex) {
        return readIndex < stopIndex();
    }

    /** Returns the first index that the state machine must not apply; 0 if it has no usable state. */
    public long stopIndex() {
        return reason == Reason.NO_STATE || reason == Reason.CORRUPT || awaitsSnapshot() ? 0 : index;
    }

    /** Returns the lowest index of a snapshot that ends the halt. The member may have a wrong one at the halt. */
    long minSnapshotIndex() {
        return isWrongAtIndex() ? index + 1 : index;
    }

    /** Returns whether the state is wrong, so that a copy of another member's snapshot must replace it. */
    public boolean awaitsSnapshot() {
        return reason == Reason.LATE_SKIP || isWrongAtIndex();
    }

    /** Returns whether the member replaces the wrong state without waiting for an operator. */
    boolean isRepairDue() {
        return awaitsSnapshot() && reason != Reason.DIVERGED;
    }

    /** Returns whether a snapshot ends the halt. After a divergence, a copied snapshot only compacts the log. */
    public boolean isEndedBy(long snapshotIndex) {
        return reason != Reason.DIVERGED && minSnapshotIndex() <= snapshotIndex;
    }

    /** Returns whether the state is wrong up to and including the halt's index. */
    private boolean isWrongAtIndex() {
        return reason == Reason.DIVERGED || reason == Reason.REPLACING;
    }

    public Remedy remedy() {
        if (isCausedByFullDisk()) {
            return Remedy.AWAIT_SNAPSHOT;
        }
        return switch (reason) {
            case ENTRY, RAW_ENTRY -> Remedy.SKIP;
            case DEADLINE -> Remedy.POSTPONE_DEADLINE;
            case DIVERGED -> Remedy.REPLACE_STATE;
            case REPLACING, CORRUPT, MISMATCH -> Remedy.AWAIT_SNAPSHOT;
            case LATE_SKIP -> Remedy.AWAIT_SNAPSHOT_OR_SKIP;
            case NO_STATE, MIGRATION -> Remedy.RESTART;
        };
    }

    /** Returns whether the store has run out of disk space, so that {@code FullDiskRepair} ends the halt. */
    public boolean isCausedByFullDisk() {
        return reason != Reason.CORRUPT && reason != Reason.MISMATCH && FullDisks.hasCaused(cause);
    }

    /** Returns whether another program has changed the store's live files. */
    public boolean isCausedByEdit() {
        return reason == Reason.CORRUPT && OutsideEditException.hasCaused(cause);
    }

    public boolean isFailureAtEntry() {
        return reason == Reason.ENTRY
                || reason == Reason.DEADLINE
                || reason == Reason.MIGRATION
                || reason == Reason.MISMATCH;
    }

    /** Returns whether a committed request for the entry ends the halt. Older versions also skipped at a deadline. */
    public boolean endsOnRequest() {
        return isFailureAtEntry() || reason == Reason.RAW_ENTRY || reason == Reason.LATE_SKIP;
    }
}
