package dev.pando.core;

import dev.pando.core.configuration.Quorum;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.AppendResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The leader side of replication (§3.5): probes for the point where a follower's log matches, then pipelines entries
 * within limits. An append request is built only when a {@link Ready} is taken, so that it holds every entry
 * available by then.
 */
final class Replication {
    private final MemberState state;
    private final RaftLog log;

    Replication(MemberState state) {
        this.state = state;
        log = state.log;
    }

    void tick(LeaderState leader) {
        leader.heartbeatElapsedTicks++;
        boolean isHeartbeat = leader.heartbeatElapsedTicks >= state.options.heartbeatTicks();
        if (isHeartbeat) {
            leader.heartbeatElapsedTicks = 0;
        }
        for (Progress progress : leader.followers.values()) {
            progress.silentTicks = Math.min(progress.silentTicks + 1, Integer.MAX_VALUE - 1);
            progress.tickTransit();
            progress.catchUp.tick(state.options.electionTicks());
            progress.isHeartbeatDue |= isHeartbeat;
            if (isHeartbeat && progress.hasLoadFailed) {
                progress.stopLoading();
            }
        }
    }

    /** §6.2: whether a quorum, this leader included, was heard from within an election timeout. */
    boolean isQuorumActive(LeaderState leader) {
        return Quorum.isQuorum(state.configuration(), id -> {
            if (id.equals(state.self)) {
                return true;
            }
            Progress progress = leader.followers.get(id);
            return progress != null && !progress.isUnresponsive(state.options);
        });
    }

    void onAppendResponse(LeaderState leader, Progress progress, AppendResponse response) {
        progress.responded(response.round());
        if (response.success()) {
            checkForReturn(progress, response);
            accepted(progress, response.index());
        } else if (response.index() > progress.matchIndex && response.index() < progress.nextIndex) {
            // A hint shows where the logs may match; only a success proves it (§3.5, backtracking by term).
            long hint = Math.min(response.hintIndex(), log.lastIndex());
            long agreeing = log.lastIndexWithin(hint, response.hintTerm());
            progress.probeFrom(Math.min(response.index(), agreeing + 1));
        } else if (response.index() > 0 && response.index() <= progress.matchIndex) {
            checkForLoss(leader, progress, response);
        }
        boolean knowsOfRemoval = progress.removalNoticeRound != 0 && response.round() >= progress.removalNoticeRound;
        if (knowsOfRemoval && response.success()) {
            leader.followers.remove(progress.member); // it now knows that its removal is committed
        }
    }

    /**
     * Handles the rejection of an index that the follower acknowledged in this term. It may be a delayed response, so a
     * new round is opened. A rejection in that round means that the follower has lost the entries.
     */
    private void checkForLoss(LeaderState leader, Progress progress, AppendResponse response) {
        if (progress.lossCheckRound == 0 || response.index() > progress.lossCheckIndex) {
            leader.round++;
            progress.lossCheckRound = leader.round;
            progress.lossCheckIndex = progress.matchIndex;
            progress.isHeartbeatDue = true;
        } else if (response.round() >= progress.lossCheckRound) {
            progress.isLacking = true;
            state.send(new Message.Lacking(state.self, progress.member, leader.term, progress.matchIndex));
        }
    }

    /**
     * Counts a lacking follower again if it acknowledges the lost entries after the loss. The rejections then came from
     * an outdated copy of its directory, which ran for a moment beside the real member.
     */
    private static void checkForReturn(Progress progress, AppendResponse response) {
        if (response.round() >= progress.lossCheckRound && response.index() >= progress.matchIndex) {
            progress.isLacking = false;
        }
    }

    private void accepted(Progress progress, long index) {
        if (index > log.lastIndex()) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "Member %s acknowledged index %d, but the leader's log ends at %d.",
                    progress.member,
                    index,
                    log.lastIndex()));
        }
        progress.accepted(index);
        progress.catchUp.acknowledged(progress.matchIndex, log.lastIndex(), state.options.electionTicks());
    }

    /** Handles a compaction: followers that need compacted entries are told to fetch a snapshot. */
    void onCompacted(LeaderState leader) {
        for (Progress progress : leader.followers.values()) {
            if (progress.needsSnapshot(log.baseIndex())) {
                progress.abandonInflight();
            }
        }
    }

    /** Sends entries that were read from disk, if they are still the ones that the follower needs next. */
    void onLoaded(LeaderState leader, Event.Loaded event) {
        Progress progress = leader.followers.get(event.follower());
        if (progress == null || progress.loadingFrom == 0 || progress.loadingFrom != event.fromIndex()) {
            return;
        }
        List<LogEntry> entries = event.entries();
        if (isInCurrentLog(entries, event.fromIndex())) {
            progress.stopLoading();
            send(leader, progress, entries);
        } else {
            progress.hasLoadFailed = true;
        }
    }

    /** Returns whether the entries start at {@code fromIndex} and belong to the current log. */
    private boolean isInCurrentLog(List<LogEntry> entries, long fromIndex) {
        if (entries.isEmpty() || entries.get(0).index() != fromIndex) {
            return false;
        }
        LogEntry last = entries.get(entries.size() - 1);
        return last.index() == fromIndex + entries.size() - 1 && log.matches(last.index(), last.term());
    }

    void onUnreachable(LeaderState leader, MemberId member) {
        Progress progress = leader.followers.get(member);
        if (progress != null) {
            progress.markUnreachable();
        }
    }

    /** Counts data in transit to a follower as a response, and the link as busy for a quarter of an election timeout. */
    void onInTransit(LeaderState leader, MemberId member) {
        Progress progress = leader.followers.get(member);
        if (progress != null) {
            progress.silentTicks = 0;
            progress.transitTicks = state.options.transitTicks();
        }
    }

    /** Returns whether any follower is due a request. */
    boolean hasWork(LeaderState leader) {
        for (Progress progress : leader.followers.values()) {
            if (isEmptyRequestDue(progress) || hasEntriesToSend(progress)) {
                return true;
            }
        }
        return false;
    }

    /** Sends every follower as much as its limits allow. */
    void sendAll(LeaderState leader) {
        for (Progress progress : leader.followers.values()) {
            if (progress.needsSnapshot(log.baseIndex())) {
                if (isEmptyRequestDue(progress)) {
                    sendInstallRequest(leader, progress);
                }
                continue;
            }
            boolean sentNothing = true;
            while (hasEntriesToSend(progress)) {
                List<LogEntry> entries = nextEntries(progress);
                if (entries == null) {
                    break;
                }
                send(leader, progress, entries);
                sentNothing = false;
            }
            if (sentNothing && isEmptyRequestDue(progress)) {
                send(leader, progress, Entries.NONE);
            }
        }
    }

    /**
     * Returns the index that all responsive followers have acknowledged, ignoring those served from disk anyway. Later
     * entries may have to be resent.
     */
    long acknowledgedIndex(LeaderState leader) {
        long acknowledged = log.lastIndex();
        for (Progress progress : leader.followers.values()) {
            if (!progress.isUnresponsive(state.options) && log.wouldFitInMemory(progress.nextIndex)) {
                acknowledged = Math.min(acknowledged, progress.matchIndex);
            }
        }
        return acknowledged;
    }

    private boolean hasEntriesToSend(Progress progress) {
        return progress.nextIndex <= log.lastIndex()
                && !isElectionUnrecorded()
                && !progress.needsSnapshot(log.baseIndex())
                && progress.hasCapacity(state.options);
    }

    /**
     * Returns whether this leader elected itself alone, and its log does not yet hold a durable entry of its term. If it
     * crashed now and lost its vote, it could use the term again, so no entry of the term may leave it yet.
     */
    private boolean isElectionUnrecorded() {
        LeaderState leader = state.leading();
        return leader != null && log.commitIndex() < leader.firstIndex && state.isOnlyVoter();
    }

    /** Returns whether a request without entries is due: a heartbeat, an empty probe or a commit index update. */
    private boolean isEmptyRequestDue(Progress progress) {
        if (progress.isHeartbeatDue) {
            return true;
        }
        if (progress.needsSnapshot(log.baseIndex())) {
            return !progress.isAwaiting && progress.transitTicks == 0;
        }
        return progress.isPipeline
                ? Math.min(log.commitIndex(), progress.nextIndex - 1) > progress.sentCommitIndex
                : !progress.isAwaiting && progress.loadingFrom == 0;
    }

    /** Returns the next entries to send, or requests them from disk and returns null if they are not in memory. */
    private @Nullable List<LogEntry> nextEntries(Progress progress) {
        if (log.isInMemory(progress.nextIndex)) {
            return log.slice(progress.nextIndex, state.options.maxAppendBytes());
        }
        progress.loadingFrom = progress.nextIndex;
        state.outbox.load(new Ready.Load(progress.member, progress.nextIndex, state.options.maxAppendBytes()));
        return null;
    }

    private void send(LeaderState leader, Progress progress, List<LogEntry> entries) {
        long previous = progress.nextIndex - 1;
        long last = previous + entries.size();
        boolean isRemovalNotice =
                progress.removalIndex != 0 && progress.removalIndex <= Math.min(last, log.commitIndex());
        if (!isRemovalNotice) {
            progress.removalNoticeRound = 0;
        } else if (progress.removalNoticeRound == 0) {
            leader.round++;
            progress.removalNoticeRound = leader.round;
        }
        request(leader, progress, previous, entries);
        progress.sent(last, Entries.bytesOf(entries), log.commitIndex());
    }

    /**
     * Sends a heartbeat that probes the log's base, followed by the instruction to fetch a snapshot (§5.1). A follower
     * whose removal is committed gets a removal notice instead, since it needs no snapshot.
     */
    private void sendInstallRequest(LeaderState leader, Progress progress) {
        progress.removalNoticeRound = 0;
        request(leader, progress, log.baseIndex(), Entries.NONE);
        boolean isRemoved = progress.removalIndex != 0 && progress.removalIndex <= log.commitIndex();
        state.send(
                isRemoved
                        ? new Message.Removed(
                                state.self,
                                progress.member,
                                leader.term,
                                log.committedConfiguration().index())
                        : new Message.InstallRequest(
                                state.self,
                                progress.member,
                                leader.term,
                                log.baseIndex(),
                                sourceFor(leader, progress)));
        progress.sentInstallRequest();
    }

    /**
     * Picks the member to serve a snapshot (§5.1). To spare the leader, it prefers a responsive follower that has the
     * compacted entries; that follower reports for itself whether its snapshot is recent enough. Followers that need a
     * snapshot are spread round-robin over the sources. A witness serves only as the leader, because it cannot
     * notice that its snapshot holds a diverged state.
     */
    private MemberId sourceFor(LeaderState leader, Progress recipient) {
        List<MemberId> sources = new ArrayList<>();
        int turn = 0;
        for (Progress progress : leader.followers.values()) {
            boolean isWitness = state.configuration().isWitness(progress.member);
            if (!isWitness && progress.mayServeSnapshot(log.baseIndex(), state.options)) {
                sources.add(progress.member);
            } else if (progress.needsSnapshot(log.baseIndex()) && progress.member.compareTo(recipient.member) < 0) {
                turn++;
            }
        }
        return sources.isEmpty() ? state.self : sources.get(turn % sources.size());
    }

    private void request(LeaderState leader, Progress progress, long previous, List<LogEntry> entries) {
        state.send(new AppendRequest(
                state.self,
                progress.member,
                leader.term,
                previous,
                log.termAt(previous),
                entries,
                log.commitIndex(),
                leader.round,
                leader.leaseRound == 0 && state.configuration().level() >= FeatureLevel.LEASE_FREE_REQUESTS));
    }
}
