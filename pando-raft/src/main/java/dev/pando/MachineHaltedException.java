package dev.pando;

/**
 * A member's state machines have halted because one of them failed to apply a command. The command stays in the log and
 * takes effect when they resume. The member itself keeps running: replication, elections and other members are
 * unaffected.
 *
 * <p>If the cause is local to this member (out of memory, a missing file), close the member, fix the cause and resume
 * it; it then retries the command. If the command itself is the cause, every member halts at the same index. Resume the
 * members with a state machine that can handle the command, or {@linkplain Member#skip skip} it.
 */
public final class MachineHaltedException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final long index;

    /** @param index the index of the entry that could not be applied */
    public MachineHaltedException(String message, long index, Throwable cause) {
        super(message, cause, true);
        this.index = index;
    }

    /** Returns the index of the entry that could not be applied. */
    public long index() {
        return index;
    }
}
