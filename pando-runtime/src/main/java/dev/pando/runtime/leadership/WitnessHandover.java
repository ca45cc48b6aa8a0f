package dev.pando.runtime.leadership;

import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.peer.PeerConnections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A witness votes and stores the log, but runs no state machines. It may win an election because it has the latest log,
 * and then cannot serve the application. This class transfers its leadership (§3.10) as soon as a full voter, one that
 * is not a witness, has the whole log.
 *
 * <p>It starts no transfer before that, because a transfer blocks membership changes, and the successor may be a
 * learner that awaits its promotion. Even a voter with a halted state machine is a better leader than a witness, since
 * it accepts the operator's request to skip the failing entry.
 *
 * <p>A voter that reaches the witness may still be unable to win an election. The witness is then elected again, so it
 * backs off between attempts, across terms, until a full voter has led. Runs on the node's event loop.
 *
 * <p>A leading witness removes no unresponsive full voter, because the cluster needs whichever returns first.
 */
public final class WitnessHandover {
    /** A failed transfer takes one election timeout. Membership changes can proceed during the second. */
    private static final int MIN_BACKOFF_ELECTION_TIMEOUTS = 2;

    /** The application is not served during a back-off, even if the network has healed. */
    private static final int MAX_BACKOFF_ELECTION_TIMEOUTS = 8;

    private final NodeContext node;
    private final PeerConnections peers;
    private final ClusterHealth health;

    /** The number of transfers to each voter since a full voter last led. */
    private final Map<MemberId, Integer> attempts = new HashMap<>();

    /** The time of the last of those attempts, and the wait before a voter is tried again. */
    private long attemptNanos;

    private long backoffNanos;

    public WitnessHandover(NodeContext node, PeerConnections peers, ClusterHealth health) {
        this.node = node;
        this.peers = peers;
        this.health = health;
    }

    /** Starts the transfer if a successor is ready. Called after each batch of events. */
    public void proceed() {
        MemberId leader = node.core().leader();
        if (leader != null && !node.configuration().isWitness(leader)) {
            attempts.clear();
        }
        if (node.isStopped() || !node.isLeader() || node.core().transferTarget() != null) {
            return;
        }
        MemberId successor = successor();
        if (successor == null) {
            return;
        }
        recordAttempt(successor);
        node.log().info("Transferring leadership to member {}, because this member is a witness.", successor.brief());
        node.request(id -> new Event.Transfer(id, successor), outcome -> {});
    }

    private void recordAttempt(MemberId target) {
        long timeoutNanos = node.config().electionTimeoutNanos();
        backoffNanos = attempts.isEmpty()
                ? MIN_BACKOFF_ELECTION_TIMEOUTS * timeoutNanos
                : Math.min(2 * backoffNanos, MAX_BACKOFF_ELECTION_TIMEOUTS * timeoutNanos);
        attemptNanos = node.loop().nanoTime();
        attempts.merge(target, 1, Integer::sum);
    }

    /** Chooses a ready voter: by the fewest attempts, then by health, then by priority. Returns null if none is ready. */
    private @Nullable MemberId successor() {
        return node.core().followers().stream()
                .filter(this::isReady)
                .map(FollowerStatus::member)
                .max(Comparator.comparingInt((MemberId member) -> -attempts.getOrDefault(member, 0))
                        .thenComparing(member -> !health.isKnownUnhealthy(member))
                        .thenComparingInt(peers::priority))
                .orElse(null);
    }

    private boolean isReady(FollowerStatus follower) {
        MemberId member = follower.member();
        return node.configuration().isLastingVoter(member)
                && !node.configuration().isWitness(member)
                && follower.matchIndex() == node.core().lastIndex()
                && node.isResponsive(member)
                && !isBackingOffFrom(member);
    }

    private boolean isBackingOffFrom(MemberId member) {
        return attempts.containsKey(member) && node.loop().nanoTime() - attemptNanos < backoffNanos;
    }
}
