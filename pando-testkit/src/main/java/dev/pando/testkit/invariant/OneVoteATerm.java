package dev.pando.testkit.invariant;

import dev.pando.core.HardState;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.VoteRequest;
import dev.pando.core.message.Message.VoteResponse;
import dev.pando.testkit.history.MemberHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a member casts at most one vote per term, across restarts (§3.4). A candidate votes for itself. */
final class OneVoteATerm extends Invariant {
    private final Map<Ballot, MemberId> votes = new HashMap<>();

    private record Ballot(MemberId voter, long term) {}

    /**
     * A member that lost its vote resumes in a term after which its earlier votes cannot decide an election, so it may
     * vote again in those later terms.
     */
    @Override
    public void onStart(MemberHistory member, HardState found, List<LogEntry> entries) {
        if (member.hasLostItsVote()) {
            votes.entrySet()
                    .removeIf(vote -> vote.getKey().voter().equals(member.id())
                            && vote.getKey().term() > found.term());
        }
    }

    @Override
    public void beforeSend(MemberHistory member, Message message) {
        if (message instanceof VoteResponse response && response.granted() && !response.pre()) {
            vote(member, response.term(), response.to());
        } else if (message instanceof VoteRequest request && !request.pre()) {
            vote(member, request.term(), member.id());
        }
    }

    private void vote(MemberHistory voter, long term, MemberId candidate) {
        MemberId given = votes.putIfAbsent(new Ballot(voter.id(), term), candidate);
        check(
                given == null || given.equals(candidate),
                "%s votes for %s in term %s after it voted for %s",
                voter,
                candidate,
                term,
                given);
    }
}
