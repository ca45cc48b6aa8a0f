package dev.pando.core;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.core.message.Message.Inquiry;
import dev.pando.core.message.Message.InstallRequest;
import dev.pando.core.message.Message.Lacking;
import dev.pando.core.message.Message.Removed;
import dev.pando.core.message.Message.Synced;
import dev.pando.core.message.Message.TimeoutNow;
import dev.pando.core.message.Message.VoteRequest;
import dev.pando.core.message.Message.VoteResponse;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Raft algorithm for one member of one Raft group: events go in, and a {@link Ready} with the resulting work comes
 * out. It is deterministic and uses no threads, clock, disk or network. Not thread-safe: one event loop owns it.
 *
 * <p>Any number of events may be passed to {@link #step} before a call to {@link #ready()}, which batches their output.
 * The caller (the runtime) performs the I/O that each {@code Ready} requests, in order, and reports the results as
 * further events. After an {@link InvariantViolation} the core must not be used again.
 *
 * <p>This class only dispatches each event to the class that implements its part of the protocol.
 */
public final class RaftCore {
    private static final int MAX_TERM_GAP = 1 << 20;

    private final MemberState state;
    private final Roles roles;
    private final Elections elections;
    private final Appending appending;
    private final Following following;
    private final Replication replication;
    private final Commitment commitment;
    private final Announcements announcements;
    private final Reads reads;
    private final Membership membership;
    private final LeadershipTransfer transfers;

    /**
     * Starts as a follower (§3.3) from the state recovered from disk.
     *
     * @param options the settings, fixed while the member runs
     * @param group the id of the Raft group, which is part of each entry's checksum
     * @param self this member
     * @param hardState the stored term and vote; {@link HardState#INITIAL} for a new member
     * @param stored the stored log; {@link StoredLog#EMPTY} for a new member
     * @param randomSeed must differ between members, or their elections would keep colliding
     * @throws InvariantViolation if the stored state is inconsistent
     */
    public RaftCore(
            CoreOptions options, long group, MemberId self, HardState hardState, StoredLog stored, long randomSeed) {
        this(new MemberState(options, group, self, hardState, stored, randomSeed));
    }

    private RaftCore(MemberState state) {
        this.state = state;
        roles = new Roles(state);
        appending = new Appending(state);
        elections = new Elections(state, roles, appending);
        following = new Following(state, roles);
        replication = new Replication(state);
        commitment = new Commitment(state);
        announcements = new Announcements(state);
        reads = new Reads(state, commitment, announcements);
        membership = new Membership(state, elections, appending, commitment);
        transfers = new LeadershipTransfer(state);
    }

    /**
     * Makes a restarted member skip terms if it campaigns before it has followed a leader. The disks of a majority may
     * have been restored from older copies. That majority would otherwise elect a second leader for a past term, and
     * different entries would have the same index and term.
     *
     * @param random decides how many terms are skipped; must differ between starts
     */
    public void avoidPastTerms(long random) {
        if (state.term() > 0) {
            state.termGap = Math.floorMod(random, MAX_TERM_GAP);
        }
    }

    /** Returns an independent copy in the same state. */
    public RaftCore copy() {
        return new RaftCore(state.copy());
    }

    /**
     * Returns a copy with a reseeded random source and a restarted election timer. This keeps the state space finite
     * for a model checker: states would otherwise differ in how many timeouts had been generated.
     */
    public RaftCore copyWithTimerStarted(long randomSeed) {
        return new RaftCore(state.copyWithTimerStarted(randomSeed));
    }

    /**
     * Supplies the monotonic time of the next events. It determines only replicated time: timeouts count ticks.
     *
     * <p>A long pause advances replicated time in full. Holders measure their leases on their own clocks, and have
     * given them up by then.
     */
    public void setClock(long nowNanos) {
        state.clockNanos = nowNanos;
    }

    /** Processes one event. Its output is part of the next {@link #ready()}. */
    public void step(Event event) {
        if (state.conflict != null && state.conflict.isProven()) {
            return;
        }
        if (event instanceof Event.Received received) {
            receive(received.message());
        } else if (event instanceof Event.Propose propose) {
            appending.propose(propose);
        } else if (event instanceof Event.Persisted persisted) {
            persisted(persisted);
        } else if (event instanceof Event.Voted voted) {
            state.ballot.persisted(voted.hardState());
            elections.onPersisted();
        } else if (event instanceof Event.Tick) {
            tick();
        } else if (event instanceof Event.Read read) {
            reads.onRead(read);
        } else if (event instanceof Event.ConfirmedRead read) {
            reads.onConfirmedRead(read);
        } else if (event instanceof Event.Awaited awaited) {
            whenLeading(leader -> announcements.onAwaited(leader, awaited));
        } else if (event instanceof Event.Loaded loaded) {
            whenLeading(leader -> replication.onLoaded(leader, loaded));
        } else if (event instanceof Event.Compacted compacted) {
            state.log.compact(compacted.baseIndex());
            whenLeading(replication::onCompacted);
        } else if (event instanceof Event.SnapshotFetched fetched) {
            following.onSnapshotFetched(fetched.point());
            whenLeading(this::advance);
        } else if (event instanceof Event.Reconfigure reconfigure) {
            membership.onReconfigure(reconfigure);
        } else if (event instanceof Event.Readdress readdress) {
            membership.onReaddress(readdress);
        } else if (event instanceof Event.RaiseLevel raise) {
            membership.onRaiseLevel(raise);
        } else if (event instanceof Event.SetCatalog catalog) {
            membership.onSetCatalog(catalog);
        } else if (event instanceof Event.Found found) {
            membership.onFound(found);
        } else if (event instanceof Event.Transfer transfer) {
            transfers.onTransfer(transfer);
        } else if (event instanceof Event.Unreachable unreachable) {
            whenLeading(leader -> replication.onUnreachable(leader, unreachable.member()));
        } else if (event instanceof Event.SuspectedDown suspected) {
            elections.onSuspectedDown(suspected.member());
        } else if (event instanceof Event.InTransit transit) {
            following.onInTransit(transit.member());
            whenLeading(leader -> replication.onInTransit(leader, transit.member()));
        } else if (event instanceof Event.HealthChanged health) {
            whenLeading(leader -> {
                leader.health = health;
                membership.proceed(leader);
            });
        } else if (event instanceof Event.Woke woke) {
            wake(woke);
        }
    }

    private void whenLeading(Consumer<LeaderState> action) {
        LeaderState leader = state.leading();
        if (leader != null) {
            action.accept(leader);
        }
    }

    private void receive(Message message) {
        if (!message.to().equals(state.self) || message.from().equals(state.self)) {
            return;
        }
        if (message instanceof AppendRequest request) {
            following.onAppendRequest(request);
        } else if (message instanceof InstallRequest request) {
            following.onInstallRequest(request);
        } else if (message instanceof AppendResponse response) {
            appendResponse(response);
        } else if (message instanceof Synced synced) {
            synced(synced);
        } else if (message instanceof VoteRequest request) {
            elections.onVoteRequest(request);
            membership.notifyIfRemoved(request.from());
        } else if (message instanceof VoteResponse response) {
            elections.onVoteResponse(response);
        } else if (message instanceof TimeoutNow timeoutNow) {
            elections.onTimeoutNow(timeoutNow);
        } else if (message instanceof Inquiry inquiry) {
            membership.notifyIfRemoved(inquiry.from());
        } else if (message instanceof Removed removed) {
            elections.onRemoved(removed);
        } else if (message instanceof Lacking lacking) {
            following.onLacking(lacking);
        }
    }

    private void appendResponse(AppendResponse response) {
        if (response.term() > state.term()) {
            roles.adoptTerm(response.term()); // §3.3: this leadership is over
        }
        LeaderState leader = state.leading();
        Progress progress = leader == null ? null : leader.followers.get(response.from());
        if (leader == null || progress == null || response.term() < leader.term) {
            return;
        }
        replication.onAppendResponse(leader, progress, response);
        transfers.onAcknowledged(leader, progress);
        advance(leader);
    }

    private void synced(Synced synced) {
        LeaderState leader = state.leading();
        if (leader == null) {
            announcements.onAnnouncement(synced);
        } else {
            announcements.onReport(leader, synced);
            reads.complete(leader);
        }
    }

    /** Commits what is now durable on a quorum and continues the work that waited for it. */
    private void advance(LeaderState leader) {
        commitment.advance(leader);
        reads.complete(leader);
        if (membership.isRemoved()) {
            stepDown(leader);
        } else {
            membership.proceed(leader);
        }
    }

    /**
     * Steps down once the leader's own removal is committed, after announcing that and picking a successor (§4.2.2).
     */
    private void stepDown(LeaderState leader) {
        replication.sendAll(leader);
        transfers.sendTimeoutNowToSuccessor(leader);
        roles.becomeFollower();
    }

    private void persisted(Event.Persisted event) {
        long durableBefore = state.log.durableIndex();
        state.ballot.persisted(event.hardState());
        state.log.persisted(event.hardState().term(), event.lastIndex(), event.lastTerm());
        elections.onPersisted();
        following.onPersisted(durableBefore);
        announcements.commitIfSynced();
        whenLeading(this::advance);
    }

    private void tick() {
        LeaderState leader = state.leading();
        if (leader == null) {
            elections.tick();
            return;
        }
        replication.tick(leader);
        if (!replication.isQuorumActive(leader)) {
            roles.becomeFollower(); // §6.2
            return;
        }
        reads.tick(leader);
        transfers.tick(leader);
        membership.tick(leader);
        membership.proceed(leader);
    }

    private void wake(Event.Woke woke) {
        LeaderState leader = state.leading();
        MemberId followed = state.leader();
        if (leader != null) {
            for (Progress progress : leader.followers.values()) {
                progress.silentTicks = woke.silentTicksOf(progress.member, progress.silentTicks);
            }
        } else if (followed != null) {
            state.timer.wake(woke, followed);
        }
    }

    /** Returns whether {@link #ready()} has any output. */
    public boolean hasReady() {
        LeaderState leader = state.leading();
        return !state.outbox.isEmpty()
                || state.ballot.hasChanged()
                || state.log.hasOutput()
                || following.hasResponse()
                || (leader != null && hasWork(leader));
    }

    private boolean hasWork(LeaderState leader) {
        return !leader.newReads.isEmpty() || replication.hasWork(leader) || announcements.hasWork(leader);
    }

    /** Returns the output accumulated since the last call. Each output is returned only once. */
    public Ready ready() {
        LeaderState leader = state.leading();
        state.log.evict(acknowledgedIndex());
        if (leader != null) {
            reads.openRound(leader);
            replication.sendAll(leader);
            announcements.announce(leader);
        }
        following.respond();
        return state.outbox.drain(state.log.takePersist(state.ballot.take()), state.log);
    }

    private long acknowledgedIndex() {
        LeaderState leader = state.leading();
        return leader == null ? state.log.lastIndex() : replication.acknowledgedIndex(leader);
    }

    /**
     * Shrinks the entry cache below {@link CoreOptions#cacheBytes}. Entries that are not yet durable or committed stay,
     * and the others are read from disk when needed, so this changes no decision.
     *
     * @param maxAcknowledgedBytes the size down to which entries that all followers have are evicted
     */
    public void evict(long maxAcknowledgedBytes, long maxBytes) {
        state.log.evict(acknowledgedIndex(), maxAcknowledgedBytes, maxBytes);
    }

    /** Evicts all that {@link #evict} may, and frees the cache's own memory. */
    public void dropCache() {
        state.log.dropCache();
    }

    /** Returns the bytes of the records in memory. */
    public long cachedBytes() {
        return state.log.cachedBytes();
    }

    /** Returns the bytes of the uncommitted records in memory. */
    public long uncommittedBytes() {
        return state.log.uncommittedBytes();
    }

    public MemberId self() {
        return state.self;
    }

    public Role role() {
        if (state.role instanceof LeaderState) {
            return Role.LEADER;
        }
        if (state.role instanceof CandidateState candidate) {
            return candidate.isPreVote ? Role.PRE_CANDIDATE : Role.CANDIDATE;
        }
        boolean isNonVoter = state.configuration().isLearner(state.self)
                || state.configuration().isReplica(state.self);
        return isNonVoter ? Role.LEARNER : Role.FOLLOWER;
    }

    /** Returns the latest term that this member has seen, which may not be durable yet. */
    public long term() {
        return state.term();
    }

    /** Returns the leader of this term, possibly this member, or null while it is unknown. */
    public @Nullable MemberId leader() {
        return state.leader();
    }

    /** Returns the highest index known to be committed. Never decreases. */
    public long commitIndex() {
        return state.log.commitIndex();
    }

    /**
     * Returns the commit index, or on a leader the highest index that it has announced as durable, if that is higher. A
     * follower may have committed and applied the entries up to it.
     */
    public long possiblyCommittedIndex() {
        LeaderState leader = state.leading();
        return leader == null ? commitIndex() : announcements.highestIndex(leader);
    }

    /** Returns the index before the first entry still in the log, or 0 if nothing was compacted (§5.1). */
    public long baseIndex() {
        return state.log.baseIndex();
    }

    /** Returns the index of the last entry, durable or not, or 0 for an empty log. */
    public long lastIndex() {
        return state.log.lastIndex();
    }

    /** Returns the index up to which this member's log is durable. */
    public long durableIndex() {
        return state.log.durableIndex();
    }

    /** Returns the term at an index from the log's base to its last entry; 0 at index 0. */
    public long termAt(long index) {
        return state.log.termAt(index);
    }

    /** Returns whether the log has an entry with this index and term. Compacted entries are committed and so match. */
    public boolean matches(long index, long term) {
        return state.log.matches(index, term);
    }

    /** Returns the configuration in effect: the last one in the log, committed or not (§4.1). */
    public ConfigurationAt configuration() {
        return state.log.configuration();
    }

    /** Returns the last configuration known to be committed. */
    public ConfigurationAt committedConfiguration() {
        return state.log.committedConfiguration();
    }

    /**
     * Returns whether another member has reported this one as removed, by a committed configuration newer than any
     * known here to be committed. This member then starts no more elections.
     */
    public boolean isToldOfRemoval() {
        return state.isToldOfRemoval;
    }

    /**
     * Returns the index up to which, according to the leader, this member acknowledged entries that it no longer has,
     * or 0. Such a member must stop participating: entries may have been committed on its acknowledgement.
     */
    public long lackingIndex() {
        return state.lackingIndex;
    }

    /** Returns the latest contradiction of the committed entries, or null. */
    @Nullable HistoryConflict conflict() {
        return state.conflict;
    }

    /** Returns the committed index at which another member's log has last differed from this one's, or -1. */
    public long conflictIndex() {
        return state.conflict == null ? -1 : state.conflict.index();
    }

    /** Returns whether that other member has committed its entry too, so that this member must stop. */
    public boolean hasSecondHistory() {
        return state.conflict != null && state.conflict.isProven();
    }

    /**
     * Returns all servers that may belong to the cluster, including this one, sorted by id and with their latest
     * addresses. Servers removed by an uncommitted configuration are included, because it may be truncated.
     */
    public List<Server> acquaintances() {
        return state.log.servers();
    }

    /** Returns how many of the {@link #acquaintances} may be voters. */
    public int possibleVoters() {
        return (int) state.log.servers().stream()
                .filter(server -> state.log.mayVote(server.id()))
                .count();
    }

    /** Returns whether a configuration known here to be committed has removed the server. */
    public boolean wasRemoved(MemberId server) {
        return state.log.wasRemoved(server);
    }

    /**
     * Returns whether this member is the leader and has committed an entry of its term, as reads and membership changes
     * require.
     */
    public boolean hasCommittedInTerm() {
        LeaderState leader = state.leading();
        return leader != null && commitment.hasCommittedInTerm(leader);
    }

    /**
     * Returns whether the commit index is a read index by itself, because this leader is the only voter. No other
     * member can then commit or lead until it has received a message from a later {@link Ready}.
     */
    public boolean isSelfConfirming() {
        return hasCommittedInTerm() && state.isOnlyVoter() && configuration().index() <= commitIndex();
    }

    /**
     * Returns whether a member's request for a read index confirms this member's leadership by itself. That holds if the
     * two are a quorum, and the sender was still in this term after its reads began. No later leader can have been
     * elected by then, because it would have needed the vote of one of them (§6.4).
     *
     * @param term the sender's term when it sent the request
     */
    public boolean isConfirmedBy(MemberId sender, long term) {
        LeaderState leader = state.leading();
        return leader != null && reads.isConfirmedBy(leader, sender, term);
    }

    /**
     * Returns whether a quorum's response to an {@link Event.Read} that takes a lease prevents the election of another
     * member for an election timeout (§6.4.1), provided that the {@link #configuration} has not changed since the
     * request. That holds if this member is the leader, has committed an entry of its term, is a voter in the current
     * configuration, and has not sent TimeoutNow in this term.
     */
    public boolean mayHoldLease() {
        LeaderState leader = state.leading();
        return leader != null && commitment.hasCommittedInTerm(leader) && state.isVoter() && !leader.hasSentTimeoutNow;
    }

    /**
     * Returns whether an append is expected to commit: within the last election timeout this member has heard from a
     * quorum if it is the leader, or from the leader if it is not.
     */
    public boolean canCommit() {
        LeaderState leader = state.leading();
        return leader != null
                ? replication.isQuorumActive(leader)
                : state.leader() != null && state.timer.hasRecentLeaderContact();
    }

    /**
     * Returns the replicated time in milliseconds: as of {@link #setClock} on the leader, and elsewhere the time of the
     * last entry, which may still be truncated.
     */
    public long replicatedTimeMs() {
        LeaderState leader = state.leading();
        return leader != null ? appending.timeMs(leader) : state.log.lastTimeMs();
    }

    /**
     * Returns the replicated time of the last entry in milliseconds. It can decrease after a truncation, because an
     * uncommitted entry proves nothing about the time.
     */
    public long lastTimeMs() {
        return state.log.lastTimeMs();
    }

    /** Returns the target of this leader's leadership transfer (§3.10), or null if none is in progress. */
    public @Nullable MemberId transferTarget() {
        LeaderState leader = state.leading();
        return leader == null ? null : leader.transferTarget;
    }

    /** Returns the status of the other members, sorted by id; empty unless this member is the leader. */
    public List<FollowerStatus> followers() {
        LeaderState leader = state.leading();
        return leader == null
                ? List.of()
                : leader.followers.values().stream()
                        .map(progress -> FollowerStatus.of(progress, baseIndex()))
                        .toList();
    }

    /** Compares the entire state by value. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RaftCore that && state.equals(that.state);
    }

    @Override
    public int hashCode() {
        return state.hashCode();
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s %s in term %d, log to %d, committed to %d",
                role(),
                state.self.brief(),
                term(),
                lastIndex(),
                commitIndex());
    }
}
