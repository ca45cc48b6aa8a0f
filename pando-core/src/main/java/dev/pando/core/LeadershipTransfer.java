package dev.pando.core;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import org.jspecify.annotations.Nullable;

/** Handles leadership transfer (§3.10). */
final class LeadershipTransfer {
    private final MemberState state;

    LeadershipTransfer(MemberState state) {
        this.state = state;
    }

    void onTransfer(Event.Transfer event) {
        long requestId = event.requestId();
        LeaderState leader = state.leading();
        if (leader == null) {
            state.reject(requestId, Reason.NOT_LEADER, "This member is not the leader.");
            return;
        }
        MemberId target = target(leader, event);
        Progress progress = target == null ? null : leader.followers.get(target);
        if (target == null) {
            boolean hasWitness = state.configuration().voters().stream().anyMatch(Server::isWitness);
            String detail =
                    "No other " + (hasWitness ? "full voter" : "voter") + " has responded within an election timeout.";
            state.reject(requestId, Reason.UNREACHABLE, detail);
        } else if (progress == null || !state.configuration().isLastingVoter(target)) {
            String detail = "The transfer target must be a voter other than the leader, but was " + target + ".";
            state.reject(requestId, Reason.IMPOSSIBLE, detail);
        } else if (progress.isUnresponsive(state.options)) {
            String detail = "Member " + target.brief() + " has not responded within an election timeout.";
            state.reject(requestId, Reason.UNREACHABLE, detail);
        } else if (leader.transferTarget != null && !leader.transferTarget.equals(target)) {
            String detail = "A leadership transfer to " + leader.transferTarget.brief() + " is already in progress.";
            state.reject(requestId, Reason.TRANSFERRING, detail);
        } else {
            state.outbox.report(new Outcome.Transferring(requestId, target));
            begin(leader, target, progress);
        }
    }

    /** Returns the requested target, else that of the transfer in progress, else the most up-to-date voter. */
    private @Nullable MemberId target(LeaderState leader, Event.Transfer event) {
        if (event.target() != null) {
            return event.target();
        }
        return leader.transferTarget != null ? leader.transferTarget : mostUpToDateVoter(leader);
    }

    private void begin(LeaderState leader, MemberId target, Progress progress) {
        if (leader.transferTarget == null) {
            leader.transferTarget = target;
            leader.transferTicks = 0;
            progress.isHeartbeatDue = true;
            sendTimeoutNowIfCaughtUp(leader, progress);
        }
    }

    /**
     * Returns the responsive voter with the longest log, preferring healthy ones. In joint consensus only voters of
     * C_new qualify (§4.3). A witness never does, because it would transfer leadership back.
     */
    private @Nullable MemberId mostUpToDateVoter(LeaderState leader) {
        Progress best = null;
        for (Progress progress : leader.followers.values()) {
            boolean isCandidate =
                    state.configuration().isLastingVoter(progress.member) && !progress.isUnresponsive(state.options);
            boolean isWitness = state.configuration().isWitness(progress.member);
            if (isCandidate && !isWitness && (best == null || isBetter(leader, progress, best))) {
                best = progress;
            }
        }
        return best == null ? null : best.member;
    }

    private static boolean isBetter(LeaderState leader, Progress one, Progress other) {
        boolean isHealthy = leader.isHealthy(one.member);
        return isHealthy == leader.isHealthy(other.member) ? one.matchIndex > other.matchIndex : isHealthy;
    }

    /** Continues the transfer when its target acknowledges entries. */
    void onAcknowledged(LeaderState leader, Progress progress) {
        if (progress.member.equals(leader.transferTarget)) {
            sendTimeoutNowIfCaughtUp(leader, progress);
        }
    }

    private void sendTimeoutNowIfCaughtUp(LeaderState leader, Progress progress) {
        if (progress.matchIndex == state.log.lastIndex()) {
            sendTimeoutNow(leader, progress.member);
        }
    }

    private void sendTimeoutNow(LeaderState leader, MemberId target) {
        leader.hasSentTimeoutNow = true;
        state.send(new Message.TimeoutNow(state.self, target, leader.term));
    }

    /** Abandons the transfer after an election timeout, since the target may be down. */
    void tick(LeaderState leader) {
        if (leader.transferTarget == null) {
            return;
        }
        leader.transferTicks++;
        if (leader.transferTicks >= state.options.electionTicks()) {
            leader.transferTarget = null;
        }
    }

    /** Sends TimeoutNow to the most up-to-date voter, so that stepping down does not cost an election timeout. */
    void sendTimeoutNowToSuccessor(LeaderState leader) {
        MemberId target = mostUpToDateVoter(leader);
        if (target != null) {
            sendTimeoutNow(leader, target);
        }
    }
}
