package dev.pando.core;

import dev.pando.core.CandidateState.Bootstrap;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.VoteRequest;
import dev.pando.core.message.Message.VoteResponse;
import java.util.Objects;

/**
 * Runs elections (§3.4). Only a candidate with an up-to-date log can win (§3.6.1). Pre-vote (§9.6) and leader
 * stickiness (§4.2.3) keep elections from disrupting a working leader.
 *
 * <p>A candidate does not time out while its own vote is being written, or a slow disk would make it campaign forever.
 */
final class Elections {
    private final MemberState state;
    private final Roles roles;
    private final Appending appending;
    private final Succession succession;

    Elections(MemberState state, Roles roles, Appending appending) {
        this.state = state;
        this.roles = roles;
        this.appending = appending;
        this.succession = new Succession(state, roles);
    }

    /** Handles a tick on a member that is not the leader. */
    void tick() {
        state.timer.tick();
        succession.tick();
        campaignIfDue();
    }

    /**
     * Stops waiting for a leader that seems to be down, except for the lease that it may hold. Without pre-vote, one
     * follower's mistake would depose the leader.
     */
    void onSuspectedDown(MemberId member) {
        if (state.options.preVote() && state.role instanceof FollowerState follower && member.equals(follower.leader)) {
            state.timer.discountLeaseFreeContact();
            campaignIfDue();
        }
    }

    private void campaignIfDue() {
        VoteRequest early = succession.takeEarlyPreVote();
        if (early != null) {
            onPreVoteRequest(early);
        }
        if (state.role instanceof CandidateState && !state.ballot.isDurable()) {
            return; // no vote request is out yet: the disk is slow, and a new election would wait too
        }
        // A sole voter need not wait for the election timeout, since it cannot disrupt another member.
        boolean isAlone = state.role instanceof FollowerState && state.leader() == null && state.isOnlyVoter();
        if (!state.timer.isExpired() && !isAlone) {
            return;
        }
        boolean campaigns = mayCampaign();
        if (!campaigns || state.role instanceof CandidateState) {
            sendInquiries(campaigns);
        }
        if (!campaigns) {
            state.timer.start(state.random);
        } else if (state.options.preVote()) {
            preCampaign();
        } else {
            campaign(false);
        }
    }

    /**
     * Returns whether this member may start an election: it is a voter, or its removal is not known to be committed
     * (§4.2.2). In the second case its log may be the only one that can win, although its own vote does not count.
     */
    private boolean mayCampaign() {
        boolean isVoter = state.isVoter()
                || state.log.committedConfiguration().configuration().isVoter(state.self);
        return isVoter && !state.isToldOfRemoval;
    }

    /** Starts a pre-vote (§9.6), which changes neither term nor vote. */
    private void preCampaign() {
        CandidateState candidate = roles.becomePreCandidate();
        candidate.votes.put(state.self, true);
        requestVotes(state.term() + 1, true, false);
        decide(candidate);
    }

    /**
     * Starts an election (§3.4). The requests and this member's own vote wait until the vote is durable.
     *
     * @param isTransfer whether the leader requested the election for a leadership transfer (§3.10)
     */
    void campaign(boolean isTransfer) {
        roles.becomeCandidate(null);
        requestVotes(state.term(), false, isTransfer);
    }

    /**
     * Bootstraps a cluster: the first member elects itself, without asking other voters. That is safe, because the
     * others cannot campaign before they have the first configuration entry.
     */
    void bootstrap(long requestId, Configuration initial) {
        roles.becomeCandidate(new Bootstrap(requestId, initial));
    }

    /**
     * Asks other members whether this one was removed. Leaders contact only current members, so a member removed while
     * it was offline would otherwise wait forever, whether or not its log contains the removal. After a failed election
     * it also asks non-voters, which may be the only members still at their known addresses.
     *
     * @param campaigns whether voters are sent a vote request instead, in response to which they report a removal
     */
    private void sendInquiries(boolean campaigns) {
        if (state.isToldOfRemoval || state.log.wasRemoved(state.self)) {
            return;
        }
        Configuration configuration = state.configuration();
        for (Server server : configuration.servers()) {
            boolean isAskedForVote = campaigns && configuration.isVoter(server.id());
            if (!isAskedForVote && !server.id().equals(state.self)) {
                state.send(new Message.Inquiry(state.self, server.id(), state.term()));
            }
        }
    }

    /** Accepts a removal notice of any term, but only if it cites a configuration newer than the committed one here. */
    void onRemoved(Message.Removed message) {
        if (message.index() > state.log.committedConfiguration().index()) {
            state.isToldOfRemoval = true;
            roles.becomeFollower();
        }
    }

    private void requestVotes(long term, boolean isPreVote, boolean isTransfer) {
        for (Server server : state.configuration().servers()) {
            MemberId voter = server.id();
            if (!voter.equals(state.self) && state.configuration().isVoter(voter)) {
                requestVote(voter, term, isPreVote, isTransfer);
            }
        }
    }

    private void requestVote(MemberId voter, long term, boolean isPreVote, boolean isTransfer) {
        Message request = new VoteRequest(
                state.self, voter, term, state.log.lastIndex(), state.log.lastTerm(), isPreVote, isTransfer);
        if (isPreVote) {
            state.outbox.sendImmediately(request);
        } else {
            state.send(request);
        }
    }

    void onVoteRequest(VoteRequest request) {
        boolean isSticky = state.role instanceof LeaderState || state.timer.hasRecentLeaderContact();
        if (isSticky && !request.transfer()) {
            respond(request, false); // §4.2.3: the term is not adopted either
            if (request.pre()) {
                succession.onEarlyPreVote(request);
            }
        } else if (request.pre()) {
            onPreVoteRequest(request);
        } else {
            if (request.term() > state.term()) {
                roles.adoptTerm(request.term());
            }
            vote(request);
        }
    }

    /** Answers a pre-vote request while no leader is in contact. A member with a newer log asks for itself instead. */
    private void onPreVoteRequest(VoteRequest request) {
        boolean isGranted = request.term() > state.term() && mayLead(request);
        respond(request, isGranted);
        if (isGranted) {
            succession.onPreVoteGranted(request);
        } else if (!state.log.isUpToDate(request.lastIndex(), request.lastTerm())) {
            if (succession.isInTurn()) {
                requestVote(request.from(), state.term() + 1, true, false);
            } else if (succession.maySkipAhead() && mayCampaign()) {
                preCampaign();
            }
        }
    }

    private void vote(VoteRequest request) {
        MemberId votedFor = state.ballot.vote();
        boolean canVote = votedFor == null || votedFor.equals(request.from());
        boolean isGranted = request.term() == state.term() && canVote && mayLead(request);
        if (isGranted) {
            state.ballot.voteFor(request.from());
            state.timer.start(state.random);
        }
        respond(request, isGranted);
    }

    /**
     * Returns whether the candidate's log is up to date (§3.6.1) and it is not known to be removed. Never vote for a
     * server whose removal is committed: a quorum has the removal entry, so that server is not needed as a leader, and
     * lost-vote recovery assumes that it cannot be elected. Never vote for a log that contradicts the committed
     * entries either, although a {@linkplain HistoryCheck second history} may end in a later term.
     */
    private boolean mayLead(VoteRequest request) {
        if (state.log.contradictsCommitted(request.lastIndex(), request.lastTerm())) {
            return false;
        }
        return state.log.isUpToDate(request.lastIndex(), request.lastTerm()) && !state.log.wasRemoved(request.from());
    }

    private void respond(VoteRequest request, boolean isGranted) {
        long term = request.pre() && isGranted ? request.term() : state.term();
        Message response = new VoteResponse(state.self, request.from(), term, isGranted, request.pre());
        if (request.pre()) {
            state.outbox.sendImmediately(response);
        } else {
            state.send(response);
        }
    }

    void onVoteResponse(VoteResponse response) {
        boolean isPreGrant = response.pre() && response.granted();
        if (!isPreGrant && response.term() > state.term()) {
            roles.adoptTerm(response.term());
            return;
        }
        if (!(state.role instanceof CandidateState candidate) || candidate.isPreVote != response.pre()) {
            return;
        }
        // A rejected pre-vote counts even if it comes from a member with an older term.
        boolean isOfThisCampaign = response.pre()
                ? !response.granted() || response.term() == state.term() + 1
                : response.term() == state.term();
        if (isOfThisCampaign) {
            candidate.votes.put(response.from(), response.granted());
            decide(candidate);
        }
    }

    /** Counts this member's own vote once term and vote are durable. */
    void onPersisted() {
        if (state.role instanceof CandidateState candidate
                && !candidate.isPreVote
                && state.ballot.isDurable()
                && candidate.votes.putIfAbsent(state.self, true) == null) {
            state.timer.start(state.random);
            decide(candidate);
        }
    }

    private void decide(CandidateState candidate) {
        Configuration configuration = candidate.bootstrap == null
                ? state.configuration()
                : Configuration.of(
                        candidate.bootstrap.initial().server(state.self).orElseThrow());
        if (Quorum.isQuorum(configuration, id -> candidate.votes.getOrDefault(id, false))) {
            if (candidate.isPreVote) {
                campaign(false);
            } else {
                lead(candidate);
            }
        } else if (!candidate.isInTurn // the voters may still notice that the leader is down, and answer again
                && !Quorum.isQuorum(configuration, id -> candidate.votes.getOrDefault(id, true))) {
            roles.becomeFollower();
        }
    }

    private void lead(CandidateState candidate) {
        LeaderState leader = roles.becomeLeader();
        if (candidate.bootstrap != null) {
            long index = appending.append(leader, candidate.bootstrap.initial());
            state.outbox.report(new Outcome.Reconfiguring(candidate.bootstrap.requestId(), index, leader.term, false));
        }
        appending.append(leader, Proposal.noop()); // §3.6.2: so that entries of earlier terms commit
    }

    /** Starts an election immediately because the leader is transferring leadership to this member (§3.10). */
    void onTimeoutNow(Message.TimeoutNow message) {
        if (message.term() > state.term()) {
            roles.adoptTerm(message.term());
        }
        boolean isFromLeader = message.term() == state.term()
                && state.role instanceof FollowerState follower
                && (follower.leader == null || Objects.equals(follower.leader, message.from()));
        if (isFromLeader && mayCampaign()) {
            state.timer.forgetLeader();
            campaign(true);
        }
    }
}
