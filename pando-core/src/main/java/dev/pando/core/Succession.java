package dev.pando.core;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message.VoteRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the followers of a lost leader start their pre-votes. They take turns, a heartbeat interval apart, so
 * that the first can start early without a split vote. Each has one turn and then falls back to random timeouts (§3.4).
 * Only the speed of an election depends on this class: {@link Elections} decides every vote.
 */
final class Succession {
    /** For how many heartbeat intervals a follower remembers a pre-vote request that came too early. */
    private static final int EARLY_HEARTBEATS = 2;

    private final MemberState state;
    private final Roles roles;

    Succession(MemberState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /**
     * Returns how many voters come before a member. The order is by id, starts after the leader and wraps around.
     * Witnesses come last, because a witness that wins must transfer its leadership.
     */
    static int turnOf(MemberId member, MemberId leader, Configuration configuration) {
        List<Server> voters = configuration.voters();
        int before = 0;
        boolean isListed = false;
        boolean isWitness = isWitnessAmong(voters, member);
        for (int i = 0; i < voters.size(); i++) {
            MemberId voter = voters.get(i).id();
            isListed |= voter.equals(member);
            boolean isEarlier = voters.get(i).isWitness() == isWitness ? precedes(voter, member, leader) : isWitness;
            if (!voter.equals(leader) && isEarlier) {
                before++;
            }
        }
        return isListed ? before : voters.size();
    }

    /** Allocates nothing, because it runs for each append request. */
    private static boolean isWitnessAmong(List<Server> voters, MemberId member) {
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).isWitness() && voters.get(i).id().equals(member)) {
                return true;
            }
        }
        return false;
    }

    private static boolean precedes(MemberId one, MemberId other, MemberId leader) {
        boolean isOneAfterLeader = one.compareTo(leader) > 0;
        boolean isOtherAfterLeader = other.compareTo(leader) > 0;
        return isOneAfterLeader == isOtherAfterLeader ? one.compareTo(other) < 0 : isOneAfterLeader;
    }

    /** Remembers a pre-vote request that was rejected because the leader was heard from recently. */
    void onEarlyPreVote(VoteRequest request) {
        if (state.role instanceof FollowerState follower && state.timer.isAwaitingTurn()) {
            follower.earlyPreVote = request;
            follower.earlyPreVoteTicks = EARLY_HEARTBEATS * state.options.heartbeatTicks();
        }
    }

    void tick() {
        if (state.role instanceof FollowerState follower
                && follower.earlyPreVote != null
                && follower.earlyPreVoteTicks-- == 0) {
            forgetEarlyPreVote(follower);
        }
    }

    /** Returns the early pre-vote request once this member has given up on the leader too, or null. */
    @Nullable VoteRequest takeEarlyPreVote() {
        if (!(state.role instanceof FollowerState follower) || state.timer.hasRecentLeaderContact()) {
            return null;
        }
        VoteRequest request = follower.earlyPreVote;
        forgetEarlyPreVote(follower);
        return request;
    }

    private static void forgetEarlyPreVote(FollowerState follower) {
        follower.earlyPreVote = null;
        follower.earlyPreVoteTicks = 0;
    }

    /**
     * Gives up this member's turn after it has granted a pre-vote. If two members take their turns at once, the one with
     * the older log gives up, or else a witness, or else the one with the higher id.
     */
    void onPreVoteGranted(VoteRequest request) {
        boolean isSameLog = request.lastIndex() == state.log.lastIndex() && request.lastTerm() == state.log.lastTerm();
        if (state.timer.isAwaitingTurn()) {
            state.timer.start(state.random);
        } else if (isInTurn() && (!isSameLog || yieldsTo(request.from()))) {
            roles.becomeFollower();
        }
    }

    private boolean yieldsTo(MemberId other) {
        boolean isWitness = state.configuration().isWitness(state.self);
        return isWitness == state.configuration().isWitness(other) ? other.compareTo(state.self) < 0 : isWitness;
    }

    /** Returns whether this member is running the pre-vote of its turn. */
    boolean isInTurn() {
        return state.role instanceof CandidateState candidate && candidate.isInTurn;
    }

    /** Returns whether this member need not wait for its turn, because a candidate that it rejects cannot win. */
    boolean maySkipAhead() {
        MemberId leader = state.leader();
        return state.timer.isAwaitingTurn()
                && !state.timer.hasRecentLeaderContact()
                && !Quorum.isQuorum(state.configuration(), id -> !id.equals(state.self) && !id.equals(leader));
    }
}
