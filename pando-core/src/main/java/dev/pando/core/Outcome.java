package dev.pando.core;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/** The core's response to a request, such as a proposal or a read: an {@link Event} that carries a request id. */
public sealed interface Outcome {
    long requestId();

    /** The entries were appended to the leader's log from {@code firstIndex} on. They may still be overwritten. */
    record Proposed(long requestId, long firstIndex, long term) implements Outcome {}

    /** A read is linearizable on any member that has applied the log up to {@code index} (§6.4). */
    record ReadIndex(long requestId, long index) implements Outcome {}

    /**
     * The change was appended. It is complete when {@code index} commits with this {@code term} or, for a joint
     * configuration, when a later non-joint one commits. If nothing had to change, {@code index} is that of the
     * existing configuration; if that entry was compacted, {@code term} is the term of the log's base.
     *
     * @param isJoint whether the entry at {@code index} is C_old,new; the leader appends C_new automatically (§4.3)
     */
    record Reconfiguring(long requestId, long index, long term, boolean isJoint) implements Outcome {}

    /** The transfer has begun. */
    record Transferring(long requestId, MemberId target) implements Outcome {}

    /**
     * The request was rejected and will not take effect.
     *
     * @param leader the current leader, if known
     * @param detail a human-readable explanation
     */
    record Refused(long requestId, Reason reason, @Nullable MemberId leader, String detail) implements Outcome {}

    /** Why a request was rejected. */
    enum Reason {
        /** This member is not the leader. */
        NOT_LEADER,
        /**
         * The leader is not ready, for example because it has not committed an entry of its term (§4.1, §6.4). Retry.
         */
        NOT_READY,
        /** Too many bytes are uncommitted. Retry. */
        BUSY,
        /** A leadership transfer is in progress (§3.10). Retry. */
        TRANSFERRING,
        /** Another membership change has not committed yet (§4.1). Retry. */
        CHANGE_PENDING,
        /** A member that must take part has not responded recently. Retry when it is back. */
        UNREACHABLE,
        /** The change was based on a configuration that is no longer current. */
        STALE_CONFIGURATION,
        /** The responsive members would not form a quorum. Retry once more members respond, or force the change. */
        WOULD_LOSE_QUORUM,
        /** The request is invalid for the current configuration. Retrying does not help. */
        IMPOSSIBLE
    }
}
