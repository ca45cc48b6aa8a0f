package dev.pando.runtime.membership;

import dev.pando.JoinException;
import dev.pando.RaftException;
import dev.pando.Readiness;
import dev.pando.RemovedException;
import dev.pando.core.configuration.Configuration;
import dev.pando.internal.Failures;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.SeedWriteGate;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.leadership.ShutdownHandover;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.storage.directory.Admission;
import dev.pando.transport.Verdict;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this member's membership: joining the cluster, belonging to it, and leaving or being removed. Runs on the
 * node's event loop.
 */
public final class MembershipLifecycle {
    /** How long a member whose removal is committed may make no progress applying the log before it stops anyway. */
    private static final int STUCK_ELECTION_TIMEOUTS = 10;

    private final NodeContext node;
    private final MemberSession memberSession;
    private final WindDown windDown;
    private final LeaderRequests leaderRequests;
    private final PeerConnections peers;
    private final ProtocolLevelManager levels;
    private final PeerDialer dialer;
    private final SeedWriteGate seedGate;
    private final NodeResources resources;
    private final ClusterHealth health;

    /** The health problem that delays the join, with a leading space; otherwise empty. Read by any thread. */
    private volatile String joinProblem = "";

    private volatile @Nullable JoinProcedure joining;
    private @Nullable JoinAbandonment abandonment;
    private @Nullable LeaveProcedure leaving;
    private @Nullable ShutdownHandover handover;
    private boolean isClosing;

    /** The index of the latest applied configuration that contains this member; 0 before the first. */
    private long lastMemberIndex;

    /**
     * The applied index at the last tick, tracked once the removal is committed. The next field counts stalled ticks.
     */
    private long appliedAtLastTick;

    private int stuckTicks;

    /** Whether an operator requested the leave in progress. The member then stays out, as if it had been removed. */
    private boolean isLeaveRequestedByOperator;

    /** Read by any thread. */
    private volatile boolean hasLeft;

    private volatile boolean hasAskedToLeave;

    public MembershipLifecycle(
            NodeContext node,
            NodeResources resources,
            MemberSession memberSession,
            WindDown windDown,
            LeaderRequests leaderRequests,
            PeerConnections peers,
            ProtocolLevelManager levels,
            PeerDialer dialer,
            SeedWriteGate seedGate,
            ClusterHealth health) {
        this.health = health;
        this.node = node;
        this.memberSession = memberSession;
        this.windDown = windDown;
        this.leaderRequests = leaderRequests;
        this.peers = peers;
        this.levels = levels;
        this.dialer = dialer;
        this.seedGate = seedGate;
        this.resources = resources;
    }

    public void tick() {
        if (joining != null && !resources.voting().isDone()) {
            checkJoiningHealth();
        }
        if (abandonment != null) {
            abandonment.tick();
        }
        if (leaving != null) {
            leaving.tick();
        }
        if (handover != null) {
            handover.tick();
        }
        if (node.core().wasRemoved(node.self()) && !node.configuration().contains(node.self())) {
            stopIfStuck();
        }
    }

    /** Returns whether this member has joined, is listed at its current address, and is not leaving or stopping. */
    public boolean isIdle() {
        return hasJoined() && isAddressCurrent() && abandonment == null && handover == null && leaving == null;
    }

    // ---- joining ----

    public void join(Admission admission) {
        JoinProcedure procedure = new JoinProcedure(node, resources, this, levels, dialer, admission);
        joining = procedure;
        procedure.start();
    }

    /** The leader promotes no unhealthy learner. A full disk, a halt on all members or a repair may end in time. */
    private void checkJoiningHealth() {
        Readiness problem = health.problem();
        joinProblem = problem == null ? "" : describeJoinProblem(problem);
        if (problem == null || !node.configuration().isLearner(node.self())) {
            return;
        }
        if (problem.state() == Readiness.State.INCOMPATIBLE) { // only a restart can change the release or its settings
            resources.voting().completeExceptionally(new JoinException("The join has failed." + joinProblem));
        } else if (health.isHaltedUnlikeLeader() && !health.isRepairing()) {
            String message = "The join has failed." + joinProblem + " This member stops. If it has diverged, move its"
                    + " data directory away before you retry, instead of replacing its state.";
            resources.voting().completeExceptionally(new JoinException(message));
        }
    }

    private static String describeJoinProblem(Readiness problem) {
        String reason = Failures.sentence(problem.reason());
        return problem.state() == Readiness.State.RESTORING
                ? " " + reason + " If restoring takes this long, raise the join timeout."
                : " Only a healthy member can become a voter. " + reason + " Fix that first.";
    }

    /** Reports a rejected handshake. The cluster at that address may have replaced the one that this member joins. */
    void rejectedAt(String address, Verdict.Code code) {
        peers.rejectedAt(address, code);
    }

    void joinRejected(String detail) {
        resources.voting().completeExceptionally(new JoinException(RejectionMarks.JOIN_REJECTED + detail));
    }

    /**
     * Gives up joining. The future completes when the member can stop without remaining a voter. A voter that was only
     * resumed has no join to give up, and stays in the cluster.
     */
    public CompletableFuture<Void> abandonJoin() {
        if (joining == null && node.configuration().isVoter(node.self())) {
            return CompletableFuture.completedFuture(null);
        }
        stopJoining();
        JoinAbandonment started = new JoinAbandonment(node, this);
        abandonment = started;
        started.tick();
        return started.future();
    }

    /** Returns whether this member must not acknowledge entries, so that the leader does not promote it. */
    public boolean withholdsAcknowledgements() {
        return abandonment != null && abandonment.withholdsAcknowledgements();
    }

    /** Describes the responses to the join requests so far; empty if none were sent. Called by any thread. */
    public String lastJoinErrors() {
        JoinProcedure procedure = joining;
        return procedure == null ? "" : procedure.lastErrors() + joinProblem;
    }

    private void stopJoining() {
        JoinProcedure procedure = joining;
        if (procedure != null) {
            procedure.stop();
        }
    }

    // ---- membership ----

    /** Handles a committed configuration. All earlier entries have been applied. */
    public void applied(long index, Configuration configuration) {
        if (seedGate.applied(configuration)) {
            memberSession.endBackoff();
        }
        if (configuration.contains(node.self())) {
            lastMemberIndex = index;
            if (joining != null
                    && configuration.isWitness(node.self()) != node.config().isWitness()) {
                joinRejected("A reconfiguration has added this member in another role than witness() selects.");
            }
            if (hasFinalRole(configuration)) {
                if (hasCurrentAddress(configuration)) {
                    stopJoining();
                }
                if (joining != null && configuration.isReplica(node.self())) { // its promotion may follow at once
                    health.whenChecked(index, () -> resources.voting().complete(null));
                } else {
                    resources.voting().complete(null);
                }
            }
        } else if (lastMemberIndex != 0 && !node.configuration().contains(node.self())) {
            // This configuration is committed, and is newer than the one that contained this member.
            removed();
        }
    }

    /** Returns whether this member has its final role: voter or read replica. */
    private boolean hasFinalRole(Configuration configuration) {
        return configuration.isVoter(node.self()) || configuration.isReplica(node.self());
    }

    /** Returns whether the committed configuration shows that no further join request is needed. */
    boolean hasJoined() {
        Configuration committed = node.core().committedConfiguration().configuration();
        return hasFinalRole(committed) && hasCurrentAddress(committed);
    }

    /** Returns whether the configuration lists this member's current address, or does not list the member at all. */
    boolean isAddressCurrent() {
        Configuration configuration = node.configuration();
        return !configuration.contains(node.self()) || hasCurrentAddress(configuration);
    }

    private boolean hasCurrentAddress(Configuration configuration) {
        return configuration
                .server(node.self())
                .filter(server -> server.address().equals(node.advertised()))
                .isPresent();
    }

    // ---- leaving ----

    /** Like {@link #leave}, for a request from a client or over HTTP. */
    public CompletableFuture<Void> leaveForOperator() {
        isLeaveRequestedByOperator = true;
        return leave();
    }

    public CompletableFuture<Void> leave() {
        LeaveProcedure inProgress = leaving;
        if (inProgress != null) {
            return inProgress.future();
        }
        LeaveProcedure procedure = new LeaveProcedure(
                node,
                this,
                memberSession,
                windDown,
                leaderRequests,
                resources.config().joinTimeoutMs() / node.config().core().tickMs());
        leaving = procedure;
        hasAskedToLeave = false;
        procedure.proceed();
        return procedure.future();
    }

    /**
     * Records that the removal is about to be requested. From here on, it may commit without this member learning so.
     */
    void removalRequested() {
        hasAskedToLeave = true;
    }

    public boolean hasAskedToLeave() {
        return hasAskedToLeave;
    }

    public boolean hasLeft() {
        return hasLeft;
    }

    void leaveFailed(LeaveProcedure failed, RaftException cause) {
        leaving = null;
        isLeaveRequestedByOperator = false;
        if (!isClosing) {
            windDown.cancel();
        }
        resources.loops().callbacks.execute(() -> failed.future().completeExceptionally(cause));
    }

    /** Handles the commit of a removal that this member requested. Notifies the caller before the member stops. */
    void left() {
        if (hasLeft) {
            return;
        }
        hasLeft = true;
        // A removal that commits before this member has requested it is another caller's.
        boolean mayRejoin = hasAskedToLeave && !isLeaveRequestedByOperator;
        resources.identity().removed(mayRejoin);
        CompletableFuture<Void> future = leaving == null ? new CompletableFuture<>() : leaving.future();
        resources.loops().callbacks.execute(() -> {
            future.complete(null);
            node.loop().execute(() -> node.stop(null));
        });
    }

    /**
     * Stops a removed member that cannot apply its removal. It may be waiting for corrupt data to be repaired, and no
     * other member sends it anything any more.
     */
    private void stopIfStuck() {
        stuckTicks = node.appliedIndex() == appliedAtLastTick ? stuckTicks + 1 : 0;
        appliedAtLastTick = node.appliedIndex();
        if (stuckTicks > STUCK_ELECTION_TIMEOUTS * node.config().electionTicks() && !node.isStopped()) {
            removed();
        }
    }

    /** Stops the member because it has been removed from its cluster permanently. */
    public void removed() {
        if (leaving != null) {
            leaving.removed();
            left();
            return;
        }
        resources.identity().removed(/* mayRejoin= */ false);
        node.stop(new RemovedException(
                "Member " + node.self() + " was removed from its cluster, and its data cannot be used"
                        + " again. Move the directory away instead of deleting it."
                        + " Join as a new member with an empty data directory."));
    }

    /** Begins to close the member. The future completes on the node's loop when the accepted calls have finished. */
    public CompletableFuture<Void> beginClosing() {
        isClosing = true;
        return windDown.begin("The member is closing.");
    }

    /** Stops the member after {@link #beginClosing}, transferring leadership first if possible. */
    public void stopGracefully() {
        transferLeadership(() -> node.stop(null));
    }

    /** Transfers the leadership of a closing member if possible, and then runs a task, unless the member has stopped. */
    public void transferLeadership(Runnable then) {
        if (node.isStopped()) {
            return;
        }
        if (handover == null) {
            handover = new ShutdownHandover(node, leaderRequests, peers, health);
        }
        handover.begin(then);
    }

    public boolean isClosing() {
        return isClosing;
    }

    /** Returns whether the member is closing or leaving its cluster. */
    public boolean isStopping() {
        return isClosing || leaving != null;
    }

    public void close() {
        stopJoining();
    }
}
