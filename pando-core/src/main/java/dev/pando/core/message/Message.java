package dev.pando.core.message;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * A Raft message between two members. Messages may be lost, delayed, duplicated and reordered. A receiver whose term is
 * lower than {@link #term()} first adopts it (§3.3), except for a pre-vote request, whose term is only proposed, and
 * for {@link Synced}, {@link Inquiry}, {@link Removed} and {@link Lacking}.
 */
public sealed interface Message {
    MemberId from();

    MemberId to();

    /** Returns the sender's term; in a pre-vote request or a response that grants one, the proposed term. */
    long term();

    /**
     * RequestVote (§3.4) or, with {@code pre}, a pre-vote (§9.6).
     *
     * @param lastIndex the index of the candidate's last entry
     * @param lastTerm the term of the candidate's last entry
     * @param pre whether this only asks if the vote would be granted, changing nothing on the receiver
     * @param transfer whether the leader requested this election (§3.10), so that leader stickiness does not apply
     */
    record VoteRequest(
            MemberId from, MemberId to, long term, long lastIndex, long lastTerm, boolean pre, boolean transfer)
            implements Message {}

    /** The response to a {@link VoteRequest}. */
    record VoteResponse(MemberId from, MemberId to, long term, boolean granted, boolean pre) implements Message {}

    /**
     * AppendEntries (§3.5), or a heartbeat if it has no entries.
     *
     * @param previousIndex the index before the first entry
     * @param previousTerm the term of the leader's entry at that index; 0 at index 0
     * @param entries contiguous entries from {@code previousIndex + 1}; may be empty
     * @param commitIndex the leader's commit index, which a follower may adopt up to the index this request verifies
     * @param round the leader's read index round (§6.4), echoed in the response
     * @param leaseFree whether the leader takes no read lease (§6.4.1) from the response. Always false below
     *     {@code FeatureLevel.LEASE_FREE_REQUESTS}
     */
    record AppendRequest(
            MemberId from,
            MemberId to,
            long term,
            long previousIndex,
            long previousTerm,
            List<LogEntry> entries,
            long commitIndex,
            long round,
            boolean leaseFree)
            implements Message {

        /** Returns the index up to which the receiver's log matches once it accepts this request. */
        public long lastIndex() {
            return previousIndex + entries.size();
        }
    }

    /**
     * The response to one or more {@link AppendRequest}s.
     *
     * @param success whether the logs matched at {@code previousIndex}
     * @param index on success, the index up to which the follower's log is durable and verified by the leader's
     *     requests; on rejection, the rejected {@code previousIndex}
     * @param hintIndex on rejection, the highest index that may match (§3.5); never to be used as a match index
     * @param hintTerm on rejection, the term of the follower's entry at {@code hintIndex}; 0 at index 0
     * @param round the highest round that the follower has seen in this term
     */
    record AppendResponse(
            MemberId from,
            MemberId to,
            long term,
            boolean success,
            long index,
            long hintIndex,
            long hintTerm,
            long round)
            implements Message {}

    /**
     * States how far the sender's log is durable. A leader announces this to a follower with which it is a quorum, and
     * the follower then commits the entries of this term that it has synced too. A receiver in another term ignores
     * the message.
     *
     * @param round from the leader, 0 or a new read round that the follower echoes with its own durable index
     */
    record Synced(MemberId from, MemberId to, long term, long index, long round) implements Message {}

    /**
     * InstallSnapshot (§5.1) without the data: the leader's log begins after {@code index} and the receiver's does not
     * reach it, so the receiver must fetch a snapshot. Repeated until it has one. There is no direct response;
     * heartbeat responses show the progress.
     *
     * @param index the lowest index that the snapshot must cover
     * @param source the member to fetch from: the sender or another member. If that has no snapshot, the sender does
     */
    record InstallRequest(MemberId from, MemberId to, long term, long index, MemberId source) implements Message {}

    /** TimeoutNow (§3.10): tells the receiver to start an election immediately. */
    record TimeoutNow(MemberId from, MemberId to, long term) implements Message {}

    /**
     * Asks whether the sender was removed. Sent by a server that has not heard from a leader, in place of a vote
     * request if either side is a non-voter. Answered by {@link Removed} or not at all.
     */
    record Inquiry(MemberId from, MemberId to, long term) implements Message {}

    /**
     * Tells a server that it was removed (§4.2.2). Ids are never reused, so the notice is valid in any term and does
     * not change the receiver's term.
     *
     * @param index the index of a committed configuration without the receiver, later than one that included it
     */
    record Removed(MemberId from, MemberId to, long term, long index) implements Message {}

    /**
     * Tells a follower that it has lost entries it acknowledged: its data was restored from an older copy, or its disk
     * lost writes that it had reported durable. The follower's earlier promises cannot be relied on.
     *
     * @param index the index up to which the follower acknowledged the leader's log in this term
     */
    record Lacking(MemberId from, MemberId to, long term, long index) implements Message {}
}
