package dev.pando.core;

import dev.pando.core.membership.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of a leader during its term. */
final class LeaderState extends RoleState {
    /** The term of this leadership. */
    final long term;

    /** The first index of this term. Once it is committed, so is everything earlier leaders committed (§3.6.2). */
    final long firstIndex;

    /** The replicated time at the election. */
    final long baseTimeMs;

    /** Whether this leader is a witness. The configuration no longer shows that once the leader removes itself. */
    boolean isWitness;

    /** The value of {@link MemberState#clockNanos} at the election. */
    final long electedNanos;

    /** The replication targets: all other servers of the configuration, and removed ones until they are notified. */
    final SortedMap<MemberId, Progress> followers = new TreeMap<>();

    /** Ticks since heartbeats were last due. */
    int heartbeatElapsedTicks;

    /** The current round of the read index protocol (§6.4). Each batch of reads gets its own. Never decreases. */
    long round;

    /** Ids of read requests that are not yet assigned to a round. */
    final List<Long> newReads = new ArrayList<>();

    /** Whether one of {@link #newReads} takes a lease. */
    boolean isLeaseWanted;

    /** The latest unconfirmed round whose confirmation may grant a lease, or 0 if there is none. */
    long leaseRound;

    /** Batches waiting for a quorum to respond, or for announced entries to commit, oldest first. */
    final Deque<ReadBatch> readBatches = new ArrayDeque<>();

    /** The target of the leadership transfer in progress (§3.10), or null. */
    @Nullable MemberId transferTarget;

    /** Ticks since the transfer began. */
    int transferTicks;

    /**
     * Whether TimeoutNow was sent in this term (§3.10). It may arrive at any time, and that election ignores leader
     * stickiness.
     */
    boolean hasSentTimeoutNow;

    /** The latest report on the other members' health; null if there was none. */
    Event.@Nullable HealthChanged health;

    /**
     * Reads that are served together.
     *
     * @param round the first round that is opened after the reads arrived
     * @param index the highest index that any member may have known to be committed when the batch was formed
     * @param isConfirmed whether the leadership is confirmed without a quorum's response to the round
     */
    record ReadBatch(long round, long index, boolean isConfirmed, List<Long> requestIds) {}

    LeaderState(long term, long firstIndex, long baseTimeMs, long electedNanos) {
        this.term = term;
        this.firstIndex = firstIndex;
        this.baseTimeMs = baseTimeMs;
        this.electedNanos = electedNanos;
    }

    boolean isPromotable(MemberId learner) {
        return health == null || health.promotable().contains(learner);
    }

    boolean isHealthy(MemberId member) {
        return health == null || !health.unhealthy().contains(member);
    }

    @Override
    LeaderState copy() {
        LeaderState copy = new LeaderState(term, firstIndex, baseTimeMs, electedNanos);
        copy.isWitness = isWitness;
        followers.forEach((id, progress) -> copy.followers.put(id, progress.copy()));
        copy.heartbeatElapsedTicks = heartbeatElapsedTicks;
        copy.round = round;
        copy.isLeaseWanted = isLeaseWanted;
        copy.leaseRound = leaseRound;
        copy.newReads.addAll(newReads);
        copy.readBatches.addAll(readBatches);
        copy.transferTarget = transferTarget;
        copy.transferTicks = transferTicks;
        copy.hasSentTimeoutNow = hasSentTimeoutNow;
        copy.health = health;
        return copy;
    }

    @Override
    @Nullable Object[] values() {
        return new @Nullable Object[] {
            term,
            firstIndex,
            baseTimeMs,
            isWitness,
            electedNanos,
            followers,
            heartbeatElapsedTicks,
            round,
            isLeaseWanted,
            leaseRound,
            newReads,
            List.copyOf(readBatches),
            transferTarget,
            transferTicks,
            hasSentTimeoutNow,
            health
        };
    }
}
