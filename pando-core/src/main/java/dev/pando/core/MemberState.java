package dev.pando.core;

import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * The entire state of a member's Raft core. The classes that implement the protocol, such as {@link Elections} and
 * {@link Replication}, operate on it and keep no state of their own.
 */
final class MemberState extends ByValue {
    final CoreOptions options;
    final long group;
    final MemberId self;
    final SeededRandom random;
    final TermAndVote ballot;
    final RaftLog log;
    final ElectionTimer timer;
    final Outbox outbox;

    /** Replaced by {@link Roles} only. */
    RoleState role;

    /** Whether another member has reported this one as removed, although its own log may not show it. */
    boolean isToldOfRemoval;

    /** The latest contradiction of the committed entries, or null. Once it is proven, the core handles no event. */
    @Nullable HistoryConflict conflict;

    /** The index up to which this member acknowledged entries that it no longer has, or 0 if none are lost. */
    long lackingIndex;

    /** How many terms the next election skips, or 0 once this member has campaigned or followed a leader. */
    int termGap;

    /** The last reading of the member's monotonic clock. Only differences have a meaning. Not persisted. */
    long clockNanos;

    MemberState(
            CoreOptions options, long group, MemberId self, HardState hardState, StoredLog stored, long randomSeed) {
        this.options = options;
        this.group = group;
        this.self = self;
        random = new SeededRandom(randomSeed);
        ballot = new TermAndVote(hardState);
        log = new RaftLog(options, stored);
        timer = new ElectionTimer(options.electionTicks(), random);
        outbox = new Outbox();
        role = new FollowerState();
        if (hardState.term() < log.lastTerm()) {
            throw new InvariantViolation("The stored term is out of date: the log ends with an entry of term "
                    + log.lastTerm() + ", but the stored state is " + hardState + ".");
        }
    }

    private MemberState(MemberState other, SeededRandom random) {
        options = other.options;
        group = other.group;
        self = other.self;
        this.random = random;
        ballot = other.ballot.copy();
        log = other.log.copy();
        timer = other.timer.copy();
        outbox = other.outbox.copy();
        role = other.role.copy();
        isToldOfRemoval = other.isToldOfRemoval;
        conflict = other.conflict;
        lackingIndex = other.lackingIndex;
        termGap = other.termGap;
        clockNanos = other.clockNanos;
    }

    MemberState copy() {
        return new MemberState(this, random.copy());
    }

    MemberState copyWithTimerStarted(long randomSeed) {
        MemberState copy = new MemberState(this, new SeededRandom(randomSeed));
        copy.timer.start(copy.random);
        return copy;
    }

    long term() {
        return ballot.term();
    }

    ConfigurationAt configurationAt() {
        return log.configuration();
    }

    /** Returns the configuration in effect: the last one in the log, committed or not (§4.1). */
    Configuration configuration() {
        return log.configuration().configuration();
    }

    boolean isVoter() {
        return configuration().isVoter(self);
    }

    boolean isOnlyVoter() {
        Configuration configuration = configuration();
        return configuration.voters().size() == 1 && isVoter() && !configuration.isJoint();
    }

    @Nullable LeaderState leading() {
        return role instanceof LeaderState leader ? leader : null;
    }

    /** Returns the current leader, or null if it is unknown. */
    @Nullable MemberId leader() {
        if (role instanceof LeaderState) {
            return self;
        }
        return role instanceof FollowerState follower ? follower.leader : null;
    }

    /** Sends a message of the current term, once term and vote are durable. */
    void send(Message message) {
        outbox.send(ballot, message);
    }

    /** Rejects a request, naming the current leader if it is known. */
    void reject(long requestId, Outcome.Reason reason, String detail) {
        outbox.report(new Outcome.Refused(requestId, reason, leader(), detail));
    }

    @Override
    @Nullable Object[] values() {
        return new @Nullable Object[] {
            options,
            group,
            self,
            random,
            ballot,
            log,
            timer,
            outbox,
            role,
            isToldOfRemoval,
            conflict,
            lackingIndex,
            termGap,
            clockNanos
        };
    }
}
