package dev.pando.runtime.env;

/** Why a quiescent replica resumes its ticks. */
public enum WakeCause {
    /** A caller's request, or another local event of the Raft core. */
    REQUEST,
    /** A Raft message. */
    MESSAGE,
    /** A peer's notice that it has woken, or another of its packets that is not a Raft message. */
    PEER,
    /** The host of this follower's leader is unresponsive, or its disk has stalled. */
    SILENT_HOST,
    /** The channel to this follower's leader has closed. */
    CLOSED_CHANNEL,
    /** This leader has lost so many followers that it has no quorum. */
    LOST_QUORUM,
    /** A component has work that needs ticks, or a deadline is due. */
    PENDING_WORK
}
