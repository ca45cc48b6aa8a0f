package dev.pando.core;

import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.VoteRequest;
import org.jspecify.annotations.Nullable;

/** The state of a follower or learner for one term and leader. */
final class FollowerState extends RoleState {
    /** The leader of this term, or null while unknown. It never changes once set (election safety, §3.2). */
    @Nullable MemberId leader;

    /** The index up to which this log is known to match the leader's. Decreases only if a snapshot replaces the log. */
    long verifiedIndex;

    /** The index up to which the leader has announced that its log is durable. Never decreases. */
    long announcedIndex;

    /** The highest read round received from the leader (§6.4). Never decreases. */
    long round;

    /** Whether a response is due. One response covers all requests since the last {@link Ready}. */
    boolean isResponseDue;

    /**
     * The latest pre-vote request that was rejected only for the leader's sake, or null. Its sender may just have been
     * the first to notice that the leader is down.
     */
    @Nullable VoteRequest earlyPreVote;

    /** For how many more ticks {@link #earlyPreVote} is kept. */
    int earlyPreVoteTicks;

    @Override
    FollowerState copy() {
        FollowerState copy = new FollowerState();
        copy.leader = leader;
        copy.verifiedIndex = verifiedIndex;
        copy.announcedIndex = announcedIndex;
        copy.round = round;
        copy.isResponseDue = isResponseDue;
        copy.earlyPreVote = earlyPreVote;
        copy.earlyPreVoteTicks = earlyPreVoteTicks;
        return copy;
    }

    @Override
    @Nullable Object[] values() {
        return new @Nullable Object[] {
            leader, verifiedIndex, announcedIndex, round, isResponseDue, earlyPreVote, earlyPreVoteTicks
        };
    }
}
