package dev.pando.internal.format;

/**
 * Phrases by which a receiver recognizes the kind of a rejection or halt. Older clients could not decode a new error
 * code, so these kinds travel as part of the message. The code that writes a message and the code that recognizes it
 * share the constant.
 *
 * <p>Clients of other releases recognize the first five phrases, so these must never change. Only the testkit recognizes
 * the others. Its simulated clients and operators use the released wire format, which has no type for these kinds.
 */
public final class RejectionMarks {
    /** Starts the rejection of a command that would exceed a state machine's quota. */
    public static final String QUOTA = "Quota exceeded. ";

    /** Starts the rejection of a command that has waited too long, or would have to. */
    public static final String OVERLOAD = "The command was taken from the queue and not run, because ";

    /** Ends the encoded rejection of a command whose handler has failed. Callers do not see it. */
    public static final String HANDLER_FAILED = " (handler failure)";

    /** Occurs in the rejection of a command that a member cannot decode. */
    public static final String UNDECODABLE = "cannot decode the command";

    /** Occurs in the rejection of a command whose version is not active. */
    public static final String NEEDS_VERSION = " needs version ";

    /** Starts the error of a member that the cluster did not admit. */
    public static final String JOIN_REJECTED = "The cluster refused the join request. ";

    /** Starts the rejection of a command while a halted state machine prevents the compaction of a full log. */
    public static final String HALT_LIMIT = "The log has reached its size limit";

    /** Occurs in the error of a read that was interrupted by the rebuild of its state machine. */
    public static final String REBUILDING = "to be rebuilt from a snapshot";

    /** Occurs in the description of a halt that needs a newer snapshot from the leader. */
    public static final String WRONG_SNAPSHOT = "compact the leader's log";

    /** Starts the response of a member that has diverged, and so cannot trust its cached results. */
    public static final String RESULT_WITHHELD = "The command is committed, but this member withholds its result. ";

    private RejectionMarks() {}
}
