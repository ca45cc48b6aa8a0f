package dev.pando.runtime.leadership;

import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.append.MemberSession;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.transport.Packet;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A leader whose owner closes it finishes its own appends and hands leadership over (§3.10), so that the others need no election. It does not
 * wait for longer than one would take, nor where nobody can take over. Owned by the node's loop.
 */
public final class ShutdownHandover {
    private final NodeContext node;
    private final MemberSession ownSession;
    private final LeaderRequests leaderRequests;
    private final PeerConnections peers;
    private int ticksLeft;
    private boolean isHandingOver;

    public ShutdownHandover(
            NodeContext node, MemberSession ownSession, LeaderRequests leaderRequests, PeerConnections peers) {
        this.node = node;
        this.ownSession = ownSession;
        this.leaderRequests = leaderRequests;
        this.peers = peers;
        this.ticksLeft = node.electionTicks();
    }

    /** Stops the node, now or soon. */
    public void begin() {
        if (successor() != null) {
            ownSession.refuseMore("The member is closing.");
        }
        proceed();
    }

    public void tick() {
        if (--ticksLeft > 0) {
            proceed();
        } else {
            node.stop(null);
        }
    }

    private void proceed() {
        MemberId successor = isHandingOver ? node.core().transferTarget() : successor();
        boolean isLost = successor != null && !peers.isOpen(successor);
        if (isLost || (successor == null && !isHandingOver)) {
            node.stop(null);
        } else if (!isHandingOver && ownSession.isIdle()) {
            isHandingOver = true;
            Packet.Transfer request = new Packet.Transfer(node.nextRequestId(), successor, false);
            leaderRequests.handle(request, answer -> node.stop(null)); // when it leads, or does not
        }
    }

    /** The voter that is connected and has most of the log; null if this member does not lead, or there is none. */
    private @Nullable MemberId successor() {
        return !node.leads()
                ? null
                : node.core().followers().stream()
                        .filter(follower ->
                                node.configuration().isVoter(follower.member()) && peers.isOpen(follower.member()))
                        .max(Comparator.comparingLong(FollowerStatus::matchIndex))
                        .map(FollowerStatus::member)
                        .orElse(null);
    }
}
