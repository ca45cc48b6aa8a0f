package dev.pando.runtime.repair;

import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the attempts of one segment or snapshot repair on a running member. Each round asks the other members for
 * the data one after another, and an exponential back-off separates the rounds. Runs on the node's event loop.
 */
final class RepairRounds {
    /**
     * The number of consecutive rounds in which the other members must lack the data before a repair gives up. One
     * round is not enough, because their copies may be corrupt and under repair too.
     */
    static final int MAX_ROUNDS = 5;

    private final NodeContext node;

    private final Deque<Server> remaining = new ArrayDeque<>();

    private final Set<MemberId> responded = new TreeSet<>();

    /** The last back-off, in election timeouts; 0 after a reset. */
    private int backoff;

    private EventLoop.@Nullable Timer retry;

    RepairRounds(NodeContext node) {
        this.node = node;
    }

    /** Returns all other servers that this member knows. */
    List<Server> peers() {
        return node.core().acquaintances().stream()
                .filter(server -> !server.id().equals(node.self()))
                .toList();
    }

    void startRound() {
        responded.clear();
        remaining.clear();
        remaining.addAll(peers());
    }

    /** Returns the next member to try, or null at the end of the round. */
    @Nullable Server nextPeer() {
        return remaining.poll();
    }

    void recordResponse(Server peer) {
        responded.add(peer.id());
    }

    /**
     * Returns whether a quorum, or every other member, has responded in this round. An unreachable member may have the
     * data, but a quorum holds every committed entry or a snapshot that covers it.
     */
    boolean isConclusive() {
        return Quorum.isQuorum(node.configuration(), responded::contains)
                || peers().stream().allMatch(peer -> responded.contains(peer.id()));
    }

    /** Runs the task after a back-off that doubles from one election timeout up to {@code maxBackoff} of them. */
    void scheduleRetry(int maxBackoff, Runnable task) {
        backoff = backoff == 0 ? 1 : Math.min(maxBackoff, 2 * backoff);
        retry = node.loop().schedule(backoff * node.config().electionTimeoutNanos(), task);
    }

    void resetBackoff() {
        backoff = 0;
    }

    /** Returns whether a retry has been scheduled since the last {@link #cancelRetry}. */
    boolean isRetryScheduled() {
        return retry != null;
    }

    void cancelRetry() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }
}
