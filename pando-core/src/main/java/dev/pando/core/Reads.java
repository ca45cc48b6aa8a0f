package dev.pando.core;

import dev.pando.core.LeaderState.ReadBatch;
import dev.pando.core.Outcome.Reason;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves linearizable reads on the leader with ReadIndex (§6.4). A read is linearizable at the commit index once a
 * quorum has confirmed, after the read began, that this member is still the leader. Reads that arrive together share
 * one numbered round of heartbeats. Round numbers are never reused.
 *
 * <p>A follower may have committed the {@linkplain Announcements announced} entries already. A read therefore waits
 * until the leader has committed them too, or knows that no follower had. Returning their index at once would leave
 * the reader waiting for entries that a later leader may discard.
 */
final class Reads {
    /** Bounds the batches that wait for an unresponsive follower's report while no entry can commit. */
    private static final int MAX_BATCHES = 4096;

    private final MemberState state;
    private final Commitment commitment;
    private final Announcements announcements;

    Reads(MemberState state, Commitment commitment, Announcements announcements) {
        this.state = state;
        this.commitment = commitment;
        this.announcements = announcements;
    }

    void onRead(Event.Read event) {
        LeaderState leader = admit(event.requestId());
        if (leader != null) {
            leader.newReads.add(event.requestId());
            leader.isLeaseWanted |= event.takesLease();
        }
    }

    void onConfirmedRead(Event.ConfirmedRead event) {
        LeaderState leader = admit(event.requestId());
        if (leader != null) {
            long index = announcements.highestIndex(leader);
            leader.readBatches.addLast(new ReadBatch(leader.round + 1, index, true, List.of(event.requestId())));
            complete(leader);
        }
    }

    /** Returns the leader's state, or rejects the read and returns null. */
    private @Nullable LeaderState admit(long requestId) {
        LeaderState leader = state.leading();
        if (leader == null) {
            state.reject(requestId, Reason.NOT_LEADER, "This member is not the leader.");
        } else if (!commitment.hasCommittedInTerm(leader)) {
            state.reject(requestId, Reason.NOT_READY, "The new leader has not confirmed its commit index yet.");
        } else if (leader.readBatches.size() >= MAX_BATCHES) {
            state.reject(requestId, Reason.NOT_READY, "Too many reads are waiting for the leader's followers.");
        } else {
            return leader;
        }
        return null;
    }

    /** See {@link RaftCore#isConfirmedBy}. */
    boolean isConfirmedBy(LeaderState leader, MemberId member, long term) {
        Progress follower = leader.followers.get(member);
        return term == leader.term && follower != null && announcements.formsQuorum(follower);
    }

    /** Opens a round for the waiting reads and schedules a heartbeat to every follower. */
    void openRound(LeaderState leader) {
        if (leader.newReads.isEmpty()) {
            return;
        }
        long index = announcements.highestIndex(leader);
        leader.round++;
        leader.readBatches.addLast(new ReadBatch(leader.round, index, false, List.copyOf(leader.newReads)));
        leader.newReads.clear();
        if (leader.isLeaseWanted) {
            leader.isLeaseWanted = false;
            leader.leaseRound = leader.round;
        }
        leader.followers.values().forEach(progress -> progress.isHeartbeatDue = true);
        complete(leader);
    }

    /** Lets reads finish while announced entries cannot commit. */
    void tick(LeaderState leader) {
        ReadBatch oldest = leader.readBatches.peekFirst();
        if (oldest != null && !isCovered(leader, oldest)) {
            announcements.requestReports(leader);
        }
    }

    /** Completes the reads for which the leadership is confirmed, and the commit index suffices. */
    void complete(LeaderState leader) {
        if (leader.readBatches.isEmpty()) {
            return;
        }
        long confirmed = Quorum.agreed(state.configuration(), id -> acknowledgedRound(leader, id));
        if (leader.leaseRound <= confirmed) {
            leader.leaseRound = 0;
        }
        for (Iterator<ReadBatch> batches = leader.readBatches.iterator(); batches.hasNext(); ) {
            ReadBatch batch = batches.next();
            if ((batch.isConfirmed() || batch.round() <= confirmed) && isCovered(leader, batch)) {
                batches.remove();
                report(batch);
            }
        }
    }

    /** Returns whether the commit index covers every entry that a follower may have committed before the batch. */
    private boolean isCovered(LeaderState leader, ReadBatch batch) {
        long commitIndex = state.log.commitIndex();
        return batch.index() <= commitIndex || announcements.highestIndexBefore(leader, batch.round()) <= commitIndex;
    }

    private void report(ReadBatch batch) {
        long index = Math.min(batch.index(), state.log.commitIndex());
        for (long requestId : batch.requestIds()) {
            state.outbox.report(new Outcome.ReadIndex(requestId, index));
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
