package dev.pando.core;

import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.Synced;

/**
 * Lets a follower commit without waiting for the leader's commit index, if the two of them are a quorum. The leader
 * announces how far its own log is durable. An entry of the leader's term that is durable on the follower too is then
 * on a quorum, and so is committed (§3.6.2).
 *
 * <p>The follower may acknowledge such an entry to a caller before the leader knows of its commit, so {@link Reads}
 * must cover the announced entries. That delays reads, so the leader announces only to a follower that awaits entries.
 * If the announced entries do not commit, as on full disks, the leader asks those followers how far they have synced.
 */
final class Announcements {
    /** Reads would wait while more data than this crosses the network, and its writer would gain little. */
    private static final long MAX_INFLIGHT_BYTES = 64 << 10;

    private final MemberState state;
    private final RaftLog log;

    Announcements(MemberState state) {
        this.state = state;
        log = state.log;
    }

    /** Returns whether the leader and this follower are a quorum of the current configuration. */
    boolean formsQuorum(Progress follower) {
        return !follower.isLacking
                && Quorum.isQuorum(state.configuration(), id -> id.equals(state.self) || id.equals(follower.member));
    }

    void onAwaited(LeaderState leader, Event.Awaited event) {
        Progress follower = leader.followers.get(event.member());
        if (follower != null) {
            follower.awaitedIndex = Math.max(follower.awaitedIndex, event.index());
        }
    }

    boolean hasWork(LeaderState leader) {
        for (Progress follower : leader.followers.values()) {
            if (isDue(follower)) {
                return true;
            }
        }
        return false;
    }

    void announce(LeaderState leader) {
        for (Progress follower : leader.followers.values()) {
            if (isDue(follower)) {
                follower.announcedIndex = syncedAndSentIndex(follower);
                send(follower.member, follower.announcedIndex, 0);
            }
        }
    }

    private boolean isDue(Progress follower) {
        long knownIndex = Math.max(log.commitIndex(), follower.announcedIndex);
        return Math.min(follower.awaitedIndex, syncedAndSentIndex(follower)) > knownIndex
                && follower.isPipeline
                && follower.inflight.bytes() <= MAX_INFLIGHT_BYTES
                && formsQuorum(follower);
    }

    private long syncedAndSentIndex(Progress follower) {
        return Math.min(log.durableIndex(), follower.nextIndex - 1);
    }

    /** Returns the highest index that any member may know to be committed in this leader's term. */
    long highestIndex(LeaderState leader) {
        long highest = log.commitIndex();
        for (Progress follower : leader.followers.values()) {
            highest = Math.max(highest, follower.announcedIndex);
        }
        return highest;
    }

    /** Returns the highest index that a follower may have committed by itself before a round was opened. */
    long highestIndexBefore(LeaderState leader, long round) {
        long highest = 0;
        for (Progress follower : leader.followers.values()) {
            boolean hasReported = follower.reportedRound >= round && !follower.isLacking;
            long syncedIndex = hasReported ? follower.reportedIndex : Long.MAX_VALUE;
            highest = Math.max(highest, Math.min(follower.announcedIndex, syncedIndex));
        }
        return highest;
    }

    /** Asks each follower that may be ahead of the commit index how far it has synced, in a new round. */
    void requestReports(LeaderState leader) {
        for (Progress follower : leader.followers.values()) {
            if (follower.announcedIndex > log.commitIndex()) {
                leader.round++;
                send(follower.member, follower.announcedIndex, leader.round);
            }
        }
    }

    void onReport(LeaderState leader, Synced report) {
        Progress follower = leader.followers.get(report.from());
        if (follower != null && report.term() == leader.term && report.round() > follower.reportedRound) {
            follower.reportedRound = report.round();
            follower.reportedIndex = report.index();
        }
    }

    void onAnnouncement(Synced announcement) {
        if (announcement.term() != state.term()
                || !(state.role instanceof FollowerState follower)
                || !announcement.from().equals(follower.leader)) {
            return;
        }
        follower.announcedIndex = Math.max(follower.announcedIndex, announcement.index());
        commitIfSynced();
        if (announcement.round() != 0) {
            // A restart loses the commit index, and a snapshot that replaces the log resets the durable index.
            send(announcement.from(), Math.max(log.durableIndex(), log.commitIndex()), announcement.round());
        }
    }

    /** Commits the announced entries that are durable on this follower. An entry of this term is the leader's (§3.5). */
    void commitIfSynced() {
        if (state.role instanceof FollowerState follower) {
            long onBothDisks = Math.min(follower.announcedIndex, log.durableIndex());
            if (onBothDisks > log.commitIndex() && log.termAt(onBothDisks) == state.term()) {
                log.commitTo(onBothDisks);
            }
        }
    }

    private void send(MemberId to, long index, long round) {
        state.send(new Synced(state.self, to, state.term(), index, round));
    }
}
