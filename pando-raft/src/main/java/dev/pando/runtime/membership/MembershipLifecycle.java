package dev.pando.runtime.membership;

import dev.pando.JoinException;
import dev.pando.RaftException;
import dev.pando.RemovedException;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.leadership.ShutdownHandover;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.storage.directory.Admission;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** How this member comes into its cluster, whether it belongs to it, and how it goes. Owned by the node's loop. */
public final class MembershipLifecycle {

    /** For so many election timeouts a member whose removal is committed may get no nearer to applying it. */
    private static final int STUCK_ELECTION_TIMEOUTS = 10;

    private final NodeContext node;
    private final MemberSession ownSession;
    private final LeaderRequests leaderRequests;
    private final PeerConnections peers;
    private final ProtocolLevelManager levels;
    private final PeerDialer dialer;
    private final NodeResources parts;
    private volatile @Nullable JoinProcedure joiner;
    private @Nullable LeaveProcedure departure;
    private @Nullable ShutdownHandover retirement;

    /** The latest configuration that was applied with this member in it; 0 before the first. */
    private long sinceIndex;

    /** Once its removal is committed: what was applied at the last tick, and for how many that has been so. */
    private long appliedAtLastTick;

    private int stuckTicks;

    /** Read by any thread. */
    private volatile boolean hasLeft;

    private volatile boolean hasAskedToLeave;

    public MembershipLifecycle(
            NodeContext node,
            NodeResources parts,
            MemberSession ownSession,
            LeaderRequests leaderRequests,
            PeerConnections peers,
            ProtocolLevelManager levels,
            PeerDialer dialer) {
        this.node = node;
        this.ownSession = ownSession;
        this.leaderRequests = leaderRequests;
        this.peers = peers;
        this.levels = levels;
        this.dialer = dialer;
        this.parts = parts;
    }

    public void tick() {
        if (departure != null) {
            departure.tick();
        }
        if (retirement != null) {
            retirement.tick();
        }
        if (node.core().wasRemoved(self()) && !node.configuration().contains(self())) {
            goIfStuck();
        }
    }

    // ---- coming ----

    /** Asks to be let in, until it is. */
    public void join(Admission admission) {
        JoinProcedure asking = new JoinProcedure(node, parts, this, levels, dialer, admission);
        joiner = asking;
        asking.begin();
    }

    void joinRefused(String detail) {
        parts.voting().completeExceptionally(new JoinException("The member was refused. " + detail));
    }

    /** What the joiner was told so far; empty where there is none. Called by any thread. */
    public String joinComplaints() {
        JoinProcedure asking = joiner;
        return asking == null ? "" : asking.complaints();
    }

    private void endJoining() {
        JoinProcedure asking = joiner;
        if (asking != null) {
            asking.end();
        }
    }

    // ---- belonging ----

    /** It is committed, and all before it was applied. */
    public void applied(long index, Configuration configuration) {
        if (configuration.contains(self())) {
            sinceIndex = index;
            if (isSettledIn(configuration)) {
                if (isKnownHereBy(configuration)) {
                    endJoining();
                }
                parts.voting().complete(null);
            }
        } else if (sinceIndex != 0 && !node.configuration().contains(self())) {
            // Committed, and newer than the one that it was in (D6).
            removed();
        }
    }

    /** Whether this member is what it stays by itself: a voter or a read replica. */
    private boolean isSettledIn(Configuration configuration) {
        return configuration.isVoter(self()) || configuration.isReplica(self());
    }

    /** Whether nobody has to be asked to let this member in, by what is committed. */
    boolean hasJoined() {
        Configuration committed = node.core().committedConfiguration().configuration();
        return isSettledIn(committed) && isKnownHereBy(committed);
    }

    /** Whether this member is where its cluster takes it to be, as far as that takes it to be anywhere. */
    boolean isWhereItIsKnown() {
        Configuration configuration = node.configuration();
        return !configuration.contains(self()) || isKnownHereBy(configuration);
    }

    private boolean isKnownHereBy(Configuration configuration) {
        return configuration
                .server(self())
                .filter(server -> server.address().equals(node.advertised()))
                .isPresent();
    }

    // ---- going ----

    public CompletableFuture<Void> leave() {
        LeaveProcedure underWay = departure;
        if (underWay != null) {
            return underWay.future();
        }
        LeaveProcedure begun =
                new LeaveProcedure(node, this, ownSession, leaderRequests, parts.joinTimeoutMs() / node.tickMs());
        departure = begun;
        hasAskedToLeave = false;
        ownSession.refuseMore("The member is leaving its cluster.");
        begun.proceed();
        return begun.future();
    }

    /** Its removal is about to be asked for: whether that is done may not be heard any more. */
    void asksToLeave() {
        hasAskedToLeave = true;
    }

    public boolean hasAskedToLeave() {
        return hasAskedToLeave;
    }

    public boolean hasLeft() {
        return hasLeft;
    }

    void departureFailed(LeaveProcedure failed, RaftException cause) {
        departure = null;
        ownSession.takeMore();
        parts.callbackLoop().execute(() -> failed.future().completeExceptionally(cause));
    }

    /** The removal that this member asked for has committed. Whoever asked hears of it before the member stops. */
    void left() {
        if (hasLeft) {
            return;
        }
        hasLeft = true;
        parts.identity().removed();
        CompletableFuture<Void> future = departure == null ? new CompletableFuture<>() : departure.future();
        parts.callbackLoop().execute(() -> {
            future.complete(null);
            node.loop().execute(() -> node.stop(null));
        });
    }

    /** It goes when it has applied its removal. But it may wait for something damaged, and nobody sends it anything any more. */
    private void goIfStuck() {
        stuckTicks = node.appliedIndex() == appliedAtLastTick ? stuckTicks + 1 : 0;
        appliedAtLastTick = node.appliedIndex();
        if (stuckTicks > STUCK_ELECTION_TIMEOUTS * node.electionTicks() && !node.isStopped()) {
            removed();
        }
    }

    /** It does not belong to its cluster any more, for good. */
    public void removed() {
        if (departure != null) {
            departure.removed();
            left();
            return;
        }
        parts.identity().removed();
        node.stop(
                new RemovedException("Member " + self() + " was removed from its cluster. Its data can't be used again:"
                        + " join as a new member, with a data directory of its own."));
    }

    /** Its owner closes it: it stops, after it has handed leadership over where it can. */
    public void retire() {
        if (!node.isStopped() && retirement == null) {
            retirement = new ShutdownHandover(node, ownSession, leaderRequests, peers);
            retirement.begin();
        }
    }

    /** The member stops. */
    public void close() {
        endJoining();
    }

    private MemberId self() {
        return node.self();
    }
}
