package dev.pando.runtime.leadership;

import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.peer.PeerConnections;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A witness votes and stores the log, but runs no state machines. It may win an election because it has the latest log,
 * and then cannot serve the application. This class transfers its leadership (§3.10) as soon as a full voter, one that
 * is not a witness, has the whole log.
 *
 * <p>It starts no transfer before that, because a transfer blocks membership changes, and the successor may be a
 * learner that awaits its promotion. Even a voter with a halted state machine is a better leader than a witness, since
 * it accepts the operator's request to skip the failing entry. Runs on the node's event loop.
 */
public final class WitnessHandover {
    /** A failed transfer takes one election timeout. Membership changes can proceed during the second. */
    private static final int RETRY_ELECTION_TIMEOUTS = 2;

    private final NodeContext node;
    private final PeerConnections peers;
    private final ClusterHealth health;

    /** The target, term and time of the last attempt. */
    private @Nullable MemberId lastTarget;

    private long lastTerm;
    private long lastNanos;

    public WitnessHandover(NodeContext node, PeerConnections peers, ClusterHealth health) {
        this.node = node;
        this.peers = peers;
        this.health = health;
    }

    /** Starts the transfer if a successor is ready. Called after each batch of events. */
    public void proceed() {
        if (node.isStopped() || !node.isLeader() || node.core().transferTarget() != null) {
            return;
        }
        MemberId successor = successor();
        if (successor == null) {
            return;
        }
        lastTarget = successor;
        lastTerm = node.term();
        lastNanos = node.loop().nanoTime();
        node.log().info("Transferring leadership to member {}, because this member is a witness.", successor.brief());
        node.request(id -> new Event.Transfer(id, successor), outcome -> {});
    }

    /** Chooses among the ready voters: healthy ones first, and then by priority. Returns null if none is ready. */
    private @Nullable MemberId successor() {
        return node.core().followers().stream()
                .filter(this::isReady)
                .map(FollowerStatus::member)
                .max(Comparator.comparing((MemberId member) -> !health.isKnownUnhealthy(member))
                        .thenComparingInt(peers::priority))
                .orElse(null);
    }

    private boolean isReady(FollowerStatus follower) {
        MemberId member = follower.member();
        return node.configuration().isLastingVoter(member)
                && !node.configuration().isWitness(member)
                && follower.matchIndex() == node.core().lastIndex()
                && node.isResponsive(member)
                && !wasRecentlyTried(member);
    }

    private boolean wasRecentlyTried(MemberId member) {
        long backoffNanos = RETRY_ELECTION_TIMEOUTS * node.config().electionTimeoutNanos();
        return member.equals(lastTarget)
                && lastTerm == node.term()
                && node.loop().nanoTime() - lastNanos < backoffNanos;
    }
}
