package dev.pando.core;

import dev.pando.core.CandidateState.Bootstrap;
import dev.pando.core.Outcome.Reason;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Performs role transitions (figure 3.3). The caller checks that a transition is allowed.
 *
 * <ul>
 *   <li>Follower, pre-candidate or candidate to pre-candidate: the election timer expires, the member's turn in the
 *       {@link Succession} comes, or it is the only voter. Without pre-vote, it becomes a candidate instead.
 *   <li>Pre-candidate to candidate: a quorum grants its pre-vote.
 *   <li>Follower to candidate: the leader sends {@code TimeoutNow}, or the member bootstraps a cluster.
 *   <li>Candidate to leader: a quorum grants its vote.
 *   <li>Pre-candidate or candidate to follower: the term's leader makes contact, rejections rule out a quorum, or a
 *       snapshot replaces the log. A pre-candidate in its turn outlasts rejections, but yields to a better one.
 *   <li>Leader to follower: a quorum stops responding, or a configuration in which it has no vote commits.
 *   <li>Any role to follower: a message or snapshot shows a later term, or a peer reports this member's removal.
 * </ul>
 */
final class Roles {
    private final MemberState state;

    Roles(MemberState state) {
        this.state = state;
    }

    /** Becomes a follower in a later term, whose leader is not known yet (§3.3). */
    void adoptTerm(long term) {
        state.ballot.adopt(term);
        becomeFollower();
    }

    /** Becomes a follower with no known leader, ending any leadership or candidacy. */
    void becomeFollower() {
        RoleState before = state.role;
        state.role = new FollowerState();
        if (before instanceof LeaderState leader) {
            stepDown(leader);
        } else if (before instanceof CandidateState candidate && candidate.bootstrap != null) {
            String detail = "Bootstrapping was abandoned because another member contacted this one.";
            state.reject(candidate.bootstrap.requestId(), Reason.NOT_LEADER, detail);
        }
    }

    private void stepDown(LeaderState leader) {
        state.timer.forgetLeader();
        state.timer.start(state.random);
        String detail = "The leader stepped down before the read was confirmed.";
        for (LeaderState.ReadBatch batch : leader.readBatches) {
            batch.requestIds().forEach(id -> state.reject(id, Reason.NOT_LEADER, detail));
        }
        leader.newReads.forEach(id -> state.reject(id, Reason.NOT_LEADER, detail));
    }

    /**
     * Follows the leader of the current term, which was just heard from.
     *
     * @param isLeaseFree whether the leader is known to take no lease from this contact
     */
    FollowerState follow(MemberId leader, boolean isLeaseFree) {
        if (state.role instanceof LeaderState) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT, "Both %s and this member are leaders in term %d.", leader, state.term()));
        }
        if (state.role instanceof CandidateState) {
            becomeFollower();
        }
        FollowerState follower = (FollowerState) state.role;
        if (follower.leader != null && !follower.leader.equals(leader)) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT, "Both %s and %s are leaders in term %d.", leader, follower.leader, state.term()));
        }
        follower.leader = leader;
        state.termGap = 0;
        int turn = Succession.turnOf(state.self, leader, state.configuration());
        state.timer.recordLeaderContact(turn * state.options.heartbeatTicks(), isLeaseFree);
        return follower;
    }

    CandidateState becomePreCandidate() {
        return becomeCandidate(true, null);
    }

    /** Advances the term and votes for this member (§3.4). */
    CandidateState becomeCandidate(@Nullable Bootstrap bootstrap) {
        state.ballot.adopt(state.term() + 1 + state.termGap);
        state.termGap = 0;
        state.ballot.voteFor(state.self);
        return becomeCandidate(false, bootstrap);
    }

    private CandidateState becomeCandidate(boolean isPreVote, @Nullable Bootstrap bootstrap) {
        if (state.role instanceof LeaderState) {
            throw new InvariantViolation("The leader tried to start an election in term " + state.term() + ".");
        }
        CandidateState candidate = new CandidateState(isPreVote, isPreVote && state.timer.isAwaitingTurn(), bootstrap);
        state.role = candidate;
        state.timer.start(state.random);
        return candidate;
    }

    /** Becomes the leader after winning an election (§3.4). */
    LeaderState becomeLeader() {
        RaftLog log = state.log;
        LeaderState leader = new LeaderState(state.term(), log.lastIndex() + 1, log.lastTimeMs(), state.clockNanos);
        leader.isWitness = state.configuration().isWitness(state.self);
        for (Server server : state.configuration().servers()) {
            addFollower(leader, server.id());
        }
        addRemoved(leader);
        state.role = leader;
        return leader;
    }

    /** Tracks members whose removal is not committed yet, since they still have to be notified. */
    private void addRemoved(LeaderState leader) {
        for (Server server : state.log.committedConfiguration().configuration().servers()) {
            if (!state.configuration().contains(server.id())) {
                addFollower(leader, server.id());
                Progress removed = leader.followers.get(server.id());
                if (removed != null) {
                    removed.removalIndex = state.configurationAt().index();
                }
            }
        }
    }

    private void addFollower(LeaderState leader, MemberId member) {
        if (!member.equals(state.self)) {
            leader.followers.put(member, new Progress(member, state.log.lastIndex() + 1));
        }
    }
}
