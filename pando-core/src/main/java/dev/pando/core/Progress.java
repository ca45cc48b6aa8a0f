package dev.pando.core;

import dev.pando.core.membership.MemberId;

/**
 * A leader's replication state for one follower: nextIndex and matchIndex (figure 3.1), and the requests in flight.
 *
 * <p>In <em>probe</em> mode the leader sends one request and waits, because it does not know where the logs match or
 * earlier requests may be lost. In <em>pipeline</em> mode it sends without waiting, within limits. Any success switches
 * to pipeline mode; a rejection or a broken connection switches back.
 */
final class Progress extends ByValue {
    final MemberId member;

    /** The first index of the next request, in both modes. Always above {@link #matchIndex}. */
    long nextIndex;

    /** The highest index acknowledged in this term as durable and matching. Never decreases; hints never change it. */
    long matchIndex;

    boolean isPipeline;

    /** In probe mode: the probe was sent, and only heartbeats are sent until the follower responds. */
    boolean isAwaiting;

    /** In pipeline mode: the unacknowledged requests. Empty in probe mode. */
    final Inflight inflight;

    /** The first index of the pending {@link Ready.Load}, or 0. No other entries are sent meanwhile. */
    long loadingFrom;

    /** Whether the pending load failed. The next heartbeat retries it. */
    boolean hasLoadFailed;

    /** Whether the next {@link Ready} must send this follower a request, even an empty one. */
    boolean isHeartbeatDue;

    /** The highest commit index sent to the follower. Never decreases. */
    long sentCommitIndex;

    /** The highest read round that the follower has responded to (§6.4). Never decreases. */
    long acknowledgedRound;

    /** The index up to which a caller on the follower waits for entries. Never decreases. */
    long awaitedIndex;

    /** The highest durable index {@linkplain Announcements announced} to the follower. Never decreases. */
    long announcedIndex;

    /** The latest round in which the follower has reported how far its log is durable, or 0. */
    long reportedRound;

    /** The index in that report. */
    long reportedIndex;

    /** Ticks since the follower's last response, or since the leader was elected or the follower was added. */
    int silentTicks;

    /** Whether the follower has responded in this term. Never reset. */
    boolean hasAnswered;

    /** Ticks for which earlier requests still count as crossing a slow link; 0 if the link is idle or fast. */
    int transitTicks;

    /** Whether entries must be sent again, and wait until their earlier copies have left the link. */
    boolean isDraining;

    final CatchUp catchUp;

    /** The index of the configuration that removed the follower, or 0. */
    long removalIndex;

    /** The round from which every request has carried the follower's committed removal, or 0. */
    long removalNoticeRound;

    /** Ticks since the follower's removal was committed. */
    int removedTicks;

    /**
     * Set when the follower rejects an index it had acknowledged: the round from which such a rejection cannot be a
     * delayed response. 0 if there was no such rejection.
     */
    long lossCheckRound;

    /** The match index when that round was opened. A rejection of a later index may still be a delayed response. */
    long lossCheckIndex;

    /** Whether the follower has lost entries that it acknowledged. A later leader may not notice. */
    boolean isLacking;

    Progress(MemberId member, long nextIndex) {
        this.member = member;
        this.nextIndex = nextIndex;
        inflight = new Inflight();
        catchUp = new CatchUp();
    }

    private Progress(Progress other) {
        member = other.member;
        nextIndex = other.nextIndex;
        matchIndex = other.matchIndex;
        isPipeline = other.isPipeline;
        isAwaiting = other.isAwaiting;
        inflight = other.inflight.copy();
        loadingFrom = other.loadingFrom;
        hasLoadFailed = other.hasLoadFailed;
        isHeartbeatDue = other.isHeartbeatDue;
        sentCommitIndex = other.sentCommitIndex;
        acknowledgedRound = other.acknowledgedRound;
        awaitedIndex = other.awaitedIndex;
        announcedIndex = other.announcedIndex;
        reportedRound = other.reportedRound;
        reportedIndex = other.reportedIndex;
        silentTicks = other.silentTicks;
        hasAnswered = other.hasAnswered;
        transitTicks = other.transitTicks;
        isDraining = other.isDraining;
        catchUp = other.catchUp.copy();
        removalIndex = other.removalIndex;
        removalNoticeRound = other.removalNoticeRound;
        removedTicks = other.removedTicks;
        lossCheckRound = other.lossCheckRound;
        lossCheckIndex = other.lossCheckIndex;
        isLacking = other.isLacking;
    }

    Progress copy() {
        return new Progress(this);
    }

    /** Returns whether a request with entries may be sent now. */
    boolean hasCapacity(CoreOptions options) {
        return loadingFrom == 0 && !isDraining && (isPipeline ? inflight.hasCapacity(options) : !isAwaiting);
    }

    /** Records that a request ending at {@code lastIndex} was sent. */
    void sent(long lastIndex, long bytes, long commitIndex) {
        if (!isPipeline) {
            isAwaiting = true;
        } else if (bytes > 0) {
            inflight.add(lastIndex, bytes);
        }
        nextIndex = lastIndex + 1;
        isHeartbeatDue = false;
        sentCommitIndex = Math.max(sentCommitIndex, Math.min(commitIndex, lastIndex));
    }

    /** Returns whether the next entry that the follower needs was compacted. */
    boolean needsSnapshot(long baseIndex) {
        return nextIndex <= baseIndex;
    }

    /** Returns whether the follower is healthy and has everything that the leader has compacted. */
    boolean mayServeSnapshot(long baseIndex, CoreOptions options) {
        return isPipeline && matchIndex >= baseIndex && removalIndex == 0 && !isLacking && !isUnresponsive(options);
    }

    /** Abandons the requests in flight, so that a probe is sent immediately. */
    void abandonInflight() {
        isPipeline = false;
        isAwaiting = false;
        inflight.clear();
        stopLoading();
    }

    /** Records that the follower was told to fetch a snapshot and was probed at the log's base. */
    void sentInstallRequest() {
        isAwaiting = true;
        isHeartbeatDue = false;
    }

    /** Returns whether the follower has not responded within an election timeout. */
    boolean isUnresponsive(CoreOptions options) {
        return silentTicks >= options.electionTicks();
    }

    void responded(long round) {
        silentTicks = 0;
        hasAnswered = true;
        acknowledgedRound = Math.max(acknowledgedRound, round);
    }

    /** Records that the follower's log is durable up to {@code index}. */
    void accepted(long index) {
        matchIndex = Math.max(matchIndex, index);
        isPipeline = true;
        isAwaiting = false;
        inflight.freeUpTo(index);
        if (nextIndex <= matchIndex) {
            nextIndex = matchIndex + 1;
            stopLoading();
        }
    }

    /** Probes from {@code index} on, at once. While earlier requests are in transit, the probes carry no entries. */
    void probeFrom(long index) {
        abandonInflight();
        nextIndex = Math.max(index, matchIndex + 1);
        isDraining = transitTicks > 0;
    }

    void tickTransit() {
        transitTicks = Math.max(0, transitTicks - 1);
        isDraining &= transitTicks > 0;
    }

    /** Records that requests may have been lost. Only heartbeats are sent until the follower responds. */
    void markUnreachable() {
        transitTicks = 0;
        isDraining = false;
        if (isPipeline) {
            probeFrom(matchIndex + 1);
        }
        stopLoading();
        isAwaiting = true;
    }

    /** Ends the pending load because it completed or the position changed. A late result is ignored. */
    void stopLoading() {
        loadingFrom = 0;
        hasLoadFailed = false;
    }

    @Override
    Object[] values() {
        return new Object[] {
            member,
            nextIndex,
            matchIndex,
            isPipeline,
            isAwaiting,
            inflight,
            loadingFrom,
            hasLoadFailed,
            isHeartbeatDue,
            sentCommitIndex,
            acknowledgedRound,
            awaitedIndex,
            announcedIndex,
            reportedRound,
            reportedIndex,
            silentTicks,
            hasAnswered,
            transitTicks,
            isDraining,
            catchUp,
            removalIndex,
            removalNoticeRound,
            removedTicks,
            lossCheckRound,
            lossCheckIndex,
            isLacking
        };
    }
}
