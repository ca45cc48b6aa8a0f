package dev.pando;

/**
 * A state machine has halted on a member, because it failed to apply an entry or to restore a snapshot, or its results
 * have diverged from those of the voters. Its commands stay in the log and take effect when it resumes. The member keeps
 * running, and its other state machines keep serving.
 *
 * <p>If the cause is local to this member (a missing file, an older version), close the member, fix the cause and
 * resume it; it then retries the entry. If the command itself is the cause, the state machine halts at the same index
 * on every member. Resume the members with a state machine that can handle the command, {@linkplain Member#skip skip}
 * the command, or {@linkplain Member#retire retire} the state machine. A deadline that fails can be
 * {@linkplain Member#postponeDeadline postponed}.
 *
 * @apiNote Application API.
 */
public final class MachineHaltedException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final long index;

    /** @param index the index of the entry that could not be applied */
    public MachineHaltedException(String message, long index, Throwable cause) {
        super(message, cause, true);
        this.index = index;
    }

    /** Creates an exception for a halt that another process reported. */
    public MachineHaltedException(String message, long index) {
        super(message, true);
        this.index = index;
    }

    /** Returns the index of the entry that could not be applied. */
    public long index() {
        return index;
    }
}
