package dev.pando.runtime.leadership;

import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.transport.Packet;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership of a closing member (§3.10), so that the other members need not wait for an election
 * timeout. All its transfers together take at most one election timeout, and no time if no voter can take over. The
 * leader then waits only for its deliveries. Runs on the node's event loop.
 */
public final class ShutdownHandover {
    private final NodeContext node;
    private final LeaderRequests leaderRequests;
    private final PeerConnections peers;
    private final ClusterHealth health;
    private int ticksLeft;
    private Phase phase = Phase.IDLE;

    /** What follows the transfer; null unless one has begun and not finished. */
    private @Nullable Runnable next;

    private enum Phase {
        IDLE,
        TRANSFERRING,
        /** No voter can take over, and the leader waits for its deliveries. */
        ENDING_DELIVERIES
    }

    public ShutdownHandover(
            NodeContext node, LeaderRequests leaderRequests, PeerConnections peers, ClusterHealth health) {
        this.health = health;
        this.node = node;
        this.leaderRequests = leaderRequests;
        this.peers = peers;
        this.ticksLeft = node.config().electionTicks();
    }

    /** Runs a task, either immediately or after the transfer. It replaces the task of a transfer in flight. */
    public void begin(Runnable then) {
        next = then;
        proceed();
    }

    public void tick() {
        if (next == null) {
            return;
        }
        ticksLeft--;
        if (ticksLeft > 0) {
            proceed();
        } else {
            finish();
        }
    }

    private void proceed() {
        switch (phase) {
            case IDLE -> start();
            case TRANSFERRING -> {
                MemberId successor = node.core().transferTarget();
                if (successor != null && !peers.isOpen(successor)) {
                    finish();
                }
            }
            case ENDING_DELIVERIES -> {
                if (!node.isLeader()) {
                    finish();
                }
            }
        }
    }

    private void start() {
        MemberId successor = successor();
        if (ticksLeft <= 0 || !node.isLeader()) {
            finish();
        } else if (successor == null) {
            phase = Phase.ENDING_DELIVERIES;
            node.endDeliveries(this::finish);
        } else {
            phase = Phase.TRANSFERRING;
            Packet.Transfer request = new Packet.Transfer(node.nextRequestId(), successor, false);
            leaderRequests.handle(request, response -> finish()); // whether or not it succeeded
        }
    }

    private void finish() {
        Runnable then = next;
        next = null;
        phase = Phase.IDLE;
        if (then != null) {
            then.run();
        }
    }

    /** Returns the connected full voter with the longest log, preferring healthy ones; null if this member leads none. */
    private @Nullable MemberId successor() {
        return !node.isLeader()
                ? null
                : node.core().followers().stream()
                        .filter(follower ->
                                node.configuration().isVoter(follower.member()) && peers.isOpen(follower.member()))
                        .filter(follower -> !node.configuration().isWitness(follower.member()))
                        .max(Comparator.comparing(
                                        (FollowerStatus follower) -> !health.isKnownUnhealthy(follower.member()))
                                .thenComparingLong(FollowerStatus::matchIndex))
                        .map(FollowerStatus::member)
                        .orElse(null);
    }
}
