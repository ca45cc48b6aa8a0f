package dev.pando.runtime.leadership;

import dev.pando.Readiness;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.Outcome;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.peer.PeerConnections;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership (§3.10) to a healthy voter, if that has a higher priority or this member is unhealthy. The voter
 * must be responsive and have all committed entries. It must also have applied those that this member failed on, or
 * leadership would bounce when an entry halts every member. For the same reason, a voter whose state machines were
 * recently slow succeeds neither a healthy leader nor a stuck one. Runs on the node's event loop.
 *
 * <p>If no voter is healthy, a leader whose state is wrong accepts a halted successor. Otherwise neither halt could
 * end: a skip needs a leader that has failed on the entry, and a replacement of the state needs a healthy one.
 */
public final class LeaderPriorityMonitor {
    /**
     * The minimum time as leader before a transfer. It limits the rate of elections if the preferred member fails
     * whenever it becomes leader.
     */
    private static final int MIN_LEADER_ELECTION_TIMEOUTS = 5;

    /** An unhealthy leader waits this many ticks with a successor in sight, because its own halt may be about to end. */
    private static final int UNHEALTHY_TICKS = 4;

    private static final int MAX_BACKOFF_ELECTION_TIMEOUTS = 64;

    private final NodeContext node;
    private final PeerConnections peers;
    private final ClusterHealth health;
    private final Fitness fitness;

    /** Ticks since this member became leader or last attempted a transfer. */
    private int ticks;

    private int unhealthyTicks;

    /** The index that a successor must have applied: a recent commit index, or that at which this leader failed. */
    private long requiredIndex;

    /** The commit index at the last two samples, which are a quarter of an election timeout apart. */
    private long sampledIndex;

    private long earlierIndex;

    private boolean wasHealthy = true;

    /** The time of the last transfer for lack of health, and the wait before the next. Each attempt delays appends. */
    private long attemptNanos;

    private long backoffNanos;

    /** Identifies the members that rank below every priority. */
    public interface Fitness {
        /** Returns whether a member lacks a state machine that is in use, or has diverged. */
        boolean isUnfitToLead(MemberId member);
    }

    public LeaderPriorityMonitor(NodeContext node, PeerConnections peers, ClusterHealth health, Fitness fitness) {
        this.health = health;
        this.attemptNanos = node.loop().nanoTime();
        this.fitness = fitness;
        this.node = node;
        this.peers = peers;
    }

    public void tick() {
        if (!node.isLeader() || node.config().isWitness()) { // see WitnessHandover
            ticks = 0;
            wasHealthy = true;
            return;
        }
        ticks++;
        if (ticks == 1 || ticks % (node.config().electionTicks() / 4) == 0) {
            earlierIndex = ticks == 1 ? node.commitIndex() : sampledIndex;
            sampledIndex = node.commitIndex();
        }
        boolean isHealthy = health.isHealthy();
        if (isHealthy != wasHealthy) {
            wasHealthy = isHealthy;
            unhealthyTicks = 0;
            requiredIndex = node.commitIndex();
        }
        if (!isHealthy) {
            transferToHealthyVoter();
            return;
        }
        if (ticks % node.config().electionTicks() == 0) {
            requiredIndex = earlierIndex;
        }
        if (ticks < MIN_LEADER_ELECTION_TIMEOUTS * node.config().electionTicks()) {
            return;
        }
        MemberId preferred = preferred();
        if (preferred != null) {
            ticks = 0;
            node.log()
                    .info(
                            "Transferring leadership to member {}, which has a higher priority, or can run a state machine or a handler that this member cannot.",
                            preferred.brief());
            node.transferLeadership(preferred, this::onOutcome);
        }
    }

    private void transferToHealthyVoter() {
        MemberId successor = preferred();
        long elapsedNanos = node.loop().nanoTime() - attemptNanos;
        if (successor == null || ++unhealthyTicks < UNHEALTHY_TICKS || elapsedNanos < backoffNanos) {
            return;
        }
        long timeoutNanos = node.config().electionTimeoutNanos();
        backoffNanos = elapsedNanos < 2 * backoffNanos
                ? Math.min(2 * backoffNanos, MAX_BACKOFF_ELECTION_TIMEOUTS * timeoutNanos)
                : MIN_LEADER_ELECTION_TIMEOUTS * timeoutNanos;
        attemptNanos = node.loop().nanoTime();
        Readiness problem = health.problem();
        node.log()
                .info(
                        "Transferring leadership to member {}, because this member is unhealthy. {}",
                        successor.brief(),
                        problem == null ? "" : problem.reason());
        node.request(id -> new Event.Transfer(id, successor), this::onOutcome);
    }

    /** Returns whether no transfer is pending. */
    public boolean isIdle() {
        return preferred() == null;
    }

    private void onOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            node.log().info("The leadership transfer was rejected: {}", refused.detail());
        }
    }

    /**
     * Returns the eligible voter with the highest priority above this member's, breaking ties by the longest log; null
     * if there is none.
     */
    private @Nullable MemberId preferred() {
        int highest = !health.isHealthy() || health.prefersAnotherLeader() || fitness.isUnfitToLead(node.self())
                ? -1
                : node.config().options().priority();
        FollowerStatus best = null;
        for (FollowerStatus follower : node.core().followers()) {
            int priority = isReady(follower) && !fitness.isUnfitToLead(follower.member())
                    ? peers.priority(follower.member())
                    : -1;
            boolean isBetter = best != null && priority == highest && follower.matchIndex() > best.matchIndex();
            if (priority > highest || isBetter) {
                highest = priority;
                best = follower;
            }
        }
        return best == null ? null : best.member();
    }

    /** Under load, the slowest voter never has all committed entries, but it may be the only healthy one. */
    private boolean isReady(FollowerStatus follower) {
        return node.configuration().isLastingVoter(follower.member())
                && follower.state() == FollowerStatus.State.PIPELINE
                && follower.silentTicks() < node.config().electionTicks() / 2
                && follower.matchIndex() >= (health.isHealthy() ? node.commitIndex() : earlierIndex)
                && isHealthyEnough(follower.member())
                && (hasFailed() || !health.wasRecentlySlow(follower.member()));
    }

    private boolean isHealthyEnough(MemberId voter) {
        if (health.needsOtherState() && !health.isAnotherVoterFitToLead()) {
            return health.canLeadSkip(voter);
        }
        return health.isFitToLead(voter, requiredIndex);
    }

    /** Returns whether this member has a problem that is worse than being slow. */
    private boolean hasFailed() {
        return !health.isHealthy() && health.state() != MemberState.STUCK;
    }
}
