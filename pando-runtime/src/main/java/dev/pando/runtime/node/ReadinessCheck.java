package dev.pando.runtime.node;

import dev.pando.Readiness;
import dev.pando.core.RaftCore;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.divergence.DivergenceDetector;
import dev.pando.runtime.divergence.OtherVoters;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.log.AsyncLogWriter;
import dev.pando.runtime.membership.MembershipLifecycle;
import dev.pando.runtime.metrics.CatchUpTracker;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the member can serve now. The node's event loop contributes what only it can see, on each tick and
 * change. The caller's thread adds the progress of the state machines, so a member is ready as soon as it has caught
 * up.
 */
final class ReadinessCheck {
    /** A member tolerates lag, a slow write or an unanswering leader for this many election timeouts. */
    private static final int TOLERATED_TIMEOUTS = 5;

    /** Keeps a short election timeout from turning an ordinary pause into a failed probe. */
    private static final long MIN_TOLERATED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long NEVER = Long.MAX_VALUE;

    private static final Readiness UNCONFIRMED = new Readiness(
            Readiness.State.CATCHING_UP,
            "No other voter has confirmed the results that this member has replayed. If that lasts, they differ, and"
                    + " the alarm in the status says what to do.");

    private final NodeContext node;
    private final MembershipLifecycle lifecycle;
    private final ClusterHealth health;
    private final AsyncLogWriter writer;
    private final PeerConnections peers;
    private final StatusPoller poller;
    private final OtherVoters otherVoters;
    private final @Nullable StateMachineRunner machines;
    private final @Nullable DivergenceDetector divergence;
    private final long toleratedNanos;
    private final CatchUpTracker catchUp;

    /**
     * The highest commit index that a leader has sent; heartbeats overtake older requests on a slow link. The Raft
     * core's own is limited to the entries that it has.
     */
    private long leaderCommitIndex;

    /** The cluster's commit index when this member first learned it; 0 once the state machines have reached it. */
    private long firstCommitIndex = Long.MAX_VALUE;

    private volatile LoopState loopState = LoopState.of(Readiness.READY);

    /**
     * @param readiness the readiness, leaving aside the state machines and the lag
     * @param requiredIndex the index that the member must apply to be ready
     * @param aloneSinceNanos since when the member's replay is in dispute while no confirmed voter serves, or
     *     {@link #NEVER}
     * @param leavesToLeader whether the leader is in the same position, and so is the member that serves
     */
    private record LoopState(Readiness readiness, long requiredIndex, long aloneSinceNanos, boolean leavesToLeader) {
        static LoopState of(Readiness readiness) {
            return new LoopState(readiness, Long.MAX_VALUE, NEVER, /* leavesToLeader= */ false);
        }
    }

    ReadinessCheck(
            NodeContext node,
            MembershipLifecycle lifecycle,
            ClusterHealth health,
            AsyncLogWriter writer,
            PeerConnections peers,
            StatusPoller poller,
            OtherVoters otherVoters,
            @Nullable StateMachineRunner machines,
            @Nullable DivergenceDetector divergence) {
        this.node = node;
        this.lifecycle = lifecycle;
        this.health = health;
        this.writer = writer;
        this.peers = peers;
        this.poller = poller;
        this.otherVoters = otherVoters;
        this.machines = machines;
        this.divergence = divergence;
        this.toleratedNanos =
                Math.max(MIN_TOLERATED_NANOS, TOLERATED_TIMEOUTS * node.config().electionTimeoutNanos());
        this.catchUp = new CatchUpTracker(toleratedNanos);
    }

    /** Called on the node's event loop for each Raft message, before the Raft core handles it. */
    void received(Message message) {
        if (message instanceof Message.AppendRequest request && request.term() >= node.term()) {
            leaderCommitIndex = Math.max(leaderCommitIndex, request.commitIndex());
        } else if (message instanceof Message.InstallRequest install
                && install.term() >= node.term()
                && install.index() > node.commitIndex()) {
            leaderCommitIndex = Math.max(leaderCommitIndex, install.index());
            catchUp.reset();
        }
    }

    /**
     * Called on the node's event loop.
     *
     * @param obstacle why the cluster cannot commit; empty if it can
     * @param isChangingLeader whether leadership is being transferred. Calls then wait for the new leader, so the
     *     member stays ready. Otherwise, a load balancer would lose all members at once
     */
    void update(String obstacle, boolean isChangingLeader) {
        Readiness readiness = checkNode(isChangingLeader ? "" : obstacle);
        if (machines != null && machines.stuck().hasLongCallAdvanced()) {
            catchUp.excuseLag(node.loop().nanoTime());
        }
        if (readiness.isReady()) {
            catchUp.update(
                    applied(node.appliedIndex()),
                    clusterCommitIndex() - sharedBacklog(),
                    node.loop().nanoTime());
        } else {
            catchUp.reset();
        }
        if (readiness.isReady() && machines != null) {
            machines.waitingWork().runFrom(catchUp.requiredIndex());
        }
        long aloneSinceNanos = aloneSinceNanos();
        boolean leavesToLeader = aloneSinceNanos != NEVER && otherVoters.isLeaderReplaying();
        loopState = new LoopState(readiness, catchUp.requiredIndex(), aloneSinceNanos, leavesToLeader);
    }

    private long aloneSinceNanos() {
        if (!isContradicted() || otherVoters.mayConfirmedVoterServe()) {
            return NEVER;
        }
        return Math.min(loopState.aloneSinceNanos, node.loop().nanoTime());
    }

    /**
     * Returns whether this member leaves clients to another voter, because its own replay is unconfirmed. Without a
     * leader it keeps them, so that they learn why the cluster cannot commit. Called on the node's event loop.
     */
    boolean isSteppingAside() {
        if (!isReplaying() || node.core().leader() == null) {
            return false;
        }
        if (isContradicted()) {
            return !isLastResort(loopState);
        }
        return otherVoters.mayConfirmedVoterServe() || otherVoters.isLeaderReplaying();
    }

    private boolean isContradicted() {
        return divergence != null && divergence.isContradicted();
    }

    private boolean isReplaying() {
        return divergence != null && divergence.isReplaying();
    }

    /**
     * Returns whether a rollout must wait for this member's replay. Once no confirmed voter serves, there is no older
     * release left to protect. Called by any thread.
     */
    boolean holdsUpRollout() {
        return isReplaying() && !isAlone(loopState);
    }

    /** Called on the node's event loop. No update follows. */
    void stopped(String reason) {
        loopState = LoopState.of(new Readiness(Readiness.State.STOPPED, reason));
    }

    /**
     * Called by any thread.
     *
     * @param appliedIndex the node's applied index, which the state machines may trail
     */
    Readiness readiness(long appliedIndex) {
        LoopState seen = loopState;
        Readiness halt = health.halt();
        if (halt != null && seen.readiness.state() != Readiness.State.STOPPED) {
            return halt;
        }
        if (!seen.readiness.isReady()) {
            return seen.readiness;
        }
        Readiness blockedCodec = machines == null ? null : machines.stuck().blockedCodec();
        if (blockedCodec != null) {
            return blockedCodec;
        }
        if (machines != null && machines.isRestoring()) {
            return new Readiness(Readiness.State.RESTORING, "This member is restoring its state machines.");
        }
        long applied = applied(appliedIndex);
        if (applied < seen.requiredIndex) {
            return new Readiness(
                    Readiness.State.CATCHING_UP,
                    "This member is catching up: it has applied the log up to entry " + applied + " of "
                            + seen.requiredIndex + ".");
        }
        Readiness incompatibility = machines == null ? null : machines.stuck().incompatibility();
        if (incompatibility != null) {
            return incompatibility;
        }
        Readiness pendingCheck =
                machines == null ? null : machines.waitingWork().problem();
        if (pendingCheck != null) {
            return pendingCheck;
        }
        return isReplaying() && !isLastResort(seen) ? UNCONFIRMED : Readiness.READY;
    }

    /** If all voters are replaying, the leader is the one that serves, so that they need not agree on a choice. */
    private boolean isLastResort(LoopState seen) {
        return isAlone(seen) && !seen.leavesToLeader;
    }

    /**
     * Returns whether the replay has been in dispute for a while with no confirmed voter serving. Without that wait, a
     * brief outage of the other voters would make this member ready, and a faulty rollout would continue.
     */
    private boolean isAlone(LoopState seen) {
        return seen.aloneSinceNanos != NEVER && node.loop().nanoTime() - seen.aloneSinceNanos >= toleratedNanos;
    }

    /** Returns whether the state machines have caught up since the member started. Called on the node's event loop. */
    boolean hasCaughtUpOnce() {
        if (firstCommitIndex == Long.MAX_VALUE && node.core().canCommit() && node.hasAppliedOwnTerm()) {
            firstCommitIndex = clusterCommitIndex();
        }
        if (machines != null && machines.progress().index() >= firstCommitIndex) {
            firstCommitIndex = 0;
        }
        return firstCommitIndex == 0;
    }

    private Readiness checkNode(String obstacle) {
        if (lifecycle.isStopping()) {
            return new Readiness(Readiness.State.STOPPED, "The member is closing or leaving its cluster.");
        }
        Readiness problem = health.problem();
        if (problem != null
                && problem.state() == Readiness.State.DISK_UNWRITABLE) { // the caller checks for a halt itself
            return problem;
        }
        if (writer.waitingNanos() > toleratedNanos) {
            return new Readiness(
                    Readiness.State.DISK_UNWRITABLE, "A write to this member's disk is stalled. Check the disk.");
        }
        if (!obstacle.isEmpty()) {
            return new Readiness(Readiness.State.NO_QUORUM, obstacle);
        }
        MemberId leader = node.core().leader();
        if (leader != null
                && !node.isLeader()
                && (!peers.isOpen(leader) || poller.unansweredNanos() > toleratedNanos)) {
            return new Readiness(
                    Readiness.State.NO_QUORUM, "This member cannot reach the leader, " + leader.brief() + ".");
        }
        Readiness stuck = health.stuck();
        if (stuck == null || stuck.state() == Readiness.State.INCOMPATIBLE) {
            return Readiness.READY; // the caller checks for an incompatibility itself, and so sees its end at once
        }
        return stuck;
    }

    /**
     * Returns how many entries the other members' state machines have yet to apply too. Such a backlog does not count as
     * lag, because a load balancer would otherwise take all members out of service during a bulk load. It does count
     * until this member has first caught up, because all members may be replaying their logs after a restart.
     */
    private long sharedBacklog() {
        if (machines == null || !hasCaughtUpOnce()) {
            return 0;
        }
        long ownBacklog = node.appliedIndex() - machines.appliedIndex();
        if (ownBacklog <= 0) {
            return 0;
        }
        long othersBacklog = health.smallestBacklogOfOthers().orElse(node.isLeader() ? ownBacklog : 0);
        return Math.min(ownBacklog, othersBacklog);
    }

    private long applied(long nodeApplied) {
        return machines == null ? nodeApplied : Math.min(nodeApplied, machines.appliedIndex());
    }

    /** Until an entry of the current term commits, any entry in the log may turn out to be committed (§6.4). */
    private long clusterCommitIndex() {
        RaftCore core = node.core();
        long own = core.termAt(core.commitIndex()) == core.term()
                ? core.commitIndex()
                : Math.max(core.lastIndex(), core.commitIndex() + 1);
        return node.isLeader() ? own : Math.max(own, leaderCommitIndex);
    }
}
