package dev.pando.core;

import dev.pando.core.LeaderState.ReadBatch;
import dev.pando.core.Outcome.Reason;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import java.util.List;

/**
 * Serves linearizable reads on the leader with ReadIndex (§6.4). A read is linearizable at the commit index once a
 * quorum has confirmed, after the read arrived, that this member is still the leader. Reads that arrive together share
 * one numbered round of heartbeats. Round numbers are never reused.
 */
final class Reads {
    private final MemberState state;
    private final Commitment commitment;

    Reads(MemberState state, Commitment commitment) {
        this.state = state;
        this.commitment = commitment;
    }

    void onRead(Event.Read event) {
        LeaderState leader = state.leading();
        if (leader == null) {
            state.reject(event.requestId(), Reason.NOT_LEADER, "This member is not the leader.");
        } else if (!commitment.hasCommittedInTerm(leader)) {
            String detail = "The new leader has not confirmed its commit index yet.";
            state.reject(event.requestId(), Reason.NOT_READY, detail);
        } else {
            leader.newReads.add(event.requestId());
            leader.isLeaseWanted |= event.takesLease();
        }
    }

    /** Opens a round for the waiting reads and schedules a heartbeat to every follower. */
    void openRound(LeaderState leader) {
        if (leader.newReads.isEmpty()) {
            return;
        }
        leader.round++;
        leader.readBatches.addLast(new ReadBatch(leader.round, state.log.commitIndex(), List.copyOf(leader.newReads)));
        leader.newReads.clear();
        if (leader.isLeaseWanted) {
            leader.isLeaseWanted = false;
            leader.leaseRound = leader.round;
        }
        leader.followers.values().forEach(progress -> progress.isHeartbeatDue = true);
        confirm(leader);
    }

    /** Completes the reads whose round a quorum has responded to. */
    void confirm(LeaderState leader) {
        if (leader.readBatches.isEmpty()) {
            return;
        }
        long confirmed = Quorum.agreed(state.configuration(), id -> acknowledgedRound(leader, id));
        if (leader.leaseRound <= confirmed) {
            leader.leaseRound = 0;
        }
        ReadBatch batch = leader.readBatches.peekFirst();
        while (batch != null && batch.round() <= confirmed) {
            for (long requestId : batch.requestIds()) {
                state.outbox.report(new Outcome.ReadIndex(requestId, batch.index()));
            }
            leader.readBatches.removeFirst();
            batch = leader.readBatches.peekFirst();
        }
    }

    private long acknowledgedRound(LeaderState leader, MemberId voter) {
        if (voter.equals(state.self)) {
            return leader.round;
        }
        Progress progress = leader.followers.get(voter);
        return progress == null ? 0 : progress.acknowledgedRound;
    }
}
