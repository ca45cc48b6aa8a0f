package dev.pando.core;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of a candidate or pre-candidate during one election. */
final class CandidateState extends RoleState {
    /** Whether this is a pre-vote, which only checks that an election could be won (§9.6). */
    final boolean isPreVote;

    /** Whether this pre-vote is the member's turn in the {@link Succession}. */
    final boolean isInTurn;

    /** The responses so far. The member's own vote is added only once it is durable. */
    final SortedMap<MemberId, Boolean> votes = new TreeMap<>();

    /** Non-null if this election bootstraps a cluster. */
    final @Nullable Bootstrap bootstrap;

    /** A pending bootstrap: the request to answer and the cluster's first configuration. */
    record Bootstrap(long requestId, Configuration initial) {}

    CandidateState(boolean isPreVote, boolean isInTurn, @Nullable Bootstrap bootstrap) {
        this.isPreVote = isPreVote;
        this.isInTurn = isInTurn;
        this.bootstrap = bootstrap;
    }

    @Override
    CandidateState copy() {
        CandidateState copy = new CandidateState(isPreVote, isInTurn, bootstrap);
        copy.votes.putAll(votes);
        return copy;
    }

    @Override
    @Nullable Object[] values() {
        return new @Nullable Object[] {isPreVote, isInTurn, votes, bootstrap};
    }
}
