package dev.pando.core;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.core.message.Message.InstallRequest;
import java.util.List;
import java.util.Locale;

/**
 * The follower side of replication: accepts the leader's entries (§3.5) or a snapshot (§5.1). A follower acknowledges
 * only entries that are both durable and known to match the leader's log, and truncates only conflicting entries.
 *
 * <p>A snapshot from another follower can cover committed entries that the leader lacks. A later leader then exists
 * (§3.6.3), so this member enters the next term. Its earlier acknowledgements are harmless, because the quorum that
 * elected the later leader has left the old term.
 */
final class Following {
    private final MemberState state;
    private final Roles roles;
    private final HistoryCheck history;

    Following(MemberState state, Roles roles) {
        this.state = state;
        this.roles = roles;
        this.history = new HistoryCheck(state);
    }

    void onAppendRequest(AppendRequest request) {
        boolean isAdmitted = history.admit(request);
        if (!isAdmitted) {
            return;
        }
        if (request.term() < state.term()) {
            reject(request, 0); // tells the sender that its term is stale
            return;
        }
        if (request.term() > state.term()) {
            roles.adoptTerm(request.term());
        }
        FollowerState follower = roles.follow(request.from(), request.leaseFree());
        boolean isNewRound = request.round() > follower.round;
        follower.round = Math.max(follower.round, request.round());
        if (!state.log.matches(request.previousIndex(), request.previousTerm())) {
            reject(request, follower.round);
            return;
        }
        int existing = countExisting(request);
        boolean isNew = accept(request, existing);
        follower.verifiedIndex = Math.max(follower.verifiedIndex, request.lastIndex());
        state.log.commitTo(Math.max(state.log.commitIndex(), Math.min(request.commitIndex(), request.lastIndex())));
        // New entries are acknowledged once they are durable. Reads wait only for the round.
        follower.isResponseDue |= !isNew || isNewRound;
    }

    private void reject(AppendRequest request, long round) {
        reject(request.from(), request.previousIndex(), request.previousTerm(), round);
    }

    /** Rejects a request with a hint. The log's base matches every leader's log, so the hint is never below it. */
    private void reject(MemberId sender, long previousIndex, long previousTerm, long round) {
        RaftLog log = state.log;
        long agreeing = log.lastIndexWithin(Math.min(previousIndex, log.lastIndex()), previousTerm);
        long hintIndex = Math.max(agreeing, log.baseIndex());
        state.send(new AppendResponse(
                state.self, sender, state.term(), false, previousIndex, hintIndex, state.log.termAt(hintIndex), round));
    }

    /** Returns how many of the request's entries the log already has. */
    private int countExisting(AppendRequest request) {
        check(request);
        int existing = 0;
        for (LogEntry entry : request.entries()) {
            if (!state.log.matches(entry.index(), entry.term())) {
                break;
            }
            existing++;
        }
        return existing;
    }

    /**
     * Appends the entries that the log does not have yet.
     *
     * @return whether any entry was appended
     */
    private boolean accept(AppendRequest request, int existing) {
        List<LogEntry> entries = request.entries();
        RaftLog log = state.log;
        if (existing == entries.size()) {
            return false;
        }
        long from = entries.get(existing).index();
        if (from <= log.lastIndex()) {
            log.truncate(from, request.term());
        }
        log.append(entries.subList(existing, entries.size()));
        return true;
    }

    private static void check(AppendRequest request) {
        int position = 0;
        for (EntryRun run : Entries.runsOf(request.entries())) {
            LogEntry entry = run.first();
            if (entry.index() != request.previousIndex() + 1 + position || entry.term() > request.term()) {
                throw new InvariantViolation(String.format(
                        Locale.ROOT,
                        "%s does not belong at position %d of a request of term %d after index %d.",
                        entry,
                        position,
                        request.term(),
                        request.previousIndex()));
            }
            position += run.size();
        }
    }

    /** Handles the leader's notice that it has compacted the entries this member needs next (§5.1). */
    void onInstallRequest(InstallRequest request) {
        if (request.term() < state.term()) {
            reject(request.from(), request.index(), 0, 0); // the sender's term is stale
            return;
        }
        if (request.term() > state.term()) {
            roles.adoptTerm(request.term());
        }
        FollowerState follower = roles.follow(request.from(), false);
        // Beyond the verified index, the log may hold either the leader's entry or a conflicting one.
        if (request.index() > Math.max(state.log.commitIndex(), follower.verifiedIndex)) {
            state.outbox.fetch(new Ready.Fetch(request.index(), request.source()));
        }
    }

    /**
     * Handles a fetched snapshot. If its last entry is in the log, that entry is now known to be committed and the log
     * is kept. Otherwise the snapshot replaces the log, whose entries it either covers or shows to be in conflict.
     */
    void onSnapshotFetched(SnapshotPoint point) {
        RaftLog log = state.log;
        boolean isAdmitted = history.admit(point);
        if (!isAdmitted || point.index() <= log.commitIndex()) {
            return;
        }
        if (point.term() > state.term()) {
            roles.adoptTerm(point.term());
        }
        if (log.matches(point.index(), point.term())) {
            log.commitTo(point.index());
        } else {
            restart(point);
        }
    }

    private void restart(SnapshotPoint point) {
        LeaderState leader = state.leading();
        if (leader != null && point.term() == leader.term) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The leader of term %d is missing its own committed entry at index %d.",
                    leader.term,
                    point.index()));
        }
        boolean isLeaderStale = leader != null
                || (state.role instanceof FollowerState follower && follower.verifiedIndex >= point.index());
        if (isLeaderStale) {
            roles.adoptTerm(state.term() + 1); // §3.6.3: only a later leader can have committed that entry
        } else if (state.role instanceof CandidateState) {
            roles.becomeFollower(); // its vote requests described the replaced log
        }
        state.log.restart(point, state.term());
        if (state.role instanceof FollowerState follower) {
            follower.verifiedIndex = 0; // it referred to the replaced log
        }
    }

    /**
     * Handles the report that this member has lost entries it acknowledged, which makes it unreliable. Only the leader
     * of the current term can know that.
     */
    void onLacking(Message.Lacking message) {
        if (message.term() == state.term() && message.index() > state.log.lastIndex()) {
            state.lackingIndex = message.index();
        }
    }

    /**
     * Counts data in transit from the leader as contact, because its heartbeats may be queued behind that data. The
     * response shows the leader that this member is alive, and repeats only what earlier requests have established.
     */
    void onInTransit(MemberId member) {
        if (state.role instanceof FollowerState follower && member.equals(follower.leader)) {
            roles.follow(member, true);
            follower.isResponseDue = true;
        }
    }

    /** Schedules one acknowledgement for newly durable entries, however many requests delivered them. */
    void onPersisted(long durableBefore) {
        if (state.role instanceof FollowerState follower
                && follower.leader != null
                && acknowledged(follower, state.log.durableIndex()) > acknowledged(follower, durableBefore)) {
            follower.isResponseDue = true;
        }
    }

    boolean hasResponse() {
        return state.role instanceof FollowerState follower && follower.isResponseDue;
    }

    /** Sends one response for all requests since the last {@link Ready}. */
    void respond() {
        if (state.role instanceof FollowerState follower && follower.isResponseDue && follower.leader != null) {
            follower.isResponseDue = false;
            long index = acknowledged(follower, state.log.durableIndex());
            state.send(
                    new AppendResponse(state.self, follower.leader, state.term(), true, index, 0, 0, follower.round));
        }
    }

    private static long acknowledged(FollowerState follower, long durableIndex) {
        return Math.min(durableIndex, follower.verifiedIndex);
    }
}
