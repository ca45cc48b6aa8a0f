package dev.pando.runtime.peer;

import dev.pando.runtime.context.NodeContext;

/**
 * Decides when an open outbound connection should be replaced because it may be stalled. TCP doubles its retransmission
 * interval during a partition, so a connection can stay silent long after the network has healed, while a new one works
 * at once. Runs on the node's loop.
 */
final class StallDetector {
    /** For how many election timeouts vote requests may go without a response. */
    private static final int VOTE_TIMEOUTS = 2;

    private final NodeContext node;

    /** When the connection opened or last delivered a packet. */
    private long heardNanos;

    /** Whether a vote request was sent since then, and when the first one was. */
    private boolean isAwaitingVote;

    private long requestedNanos;

    StallDetector(NodeContext node) {
        this.node = node;
    }

    void onHeard() {
        heardNanos = node.loop().nanoTime();
        isAwaitingVote = false;
    }

    /** Notes that a vote request is about to be sent, and returns whether earlier ones have waited too long. */
    boolean onVoteRequest() {
        long now = node.loop().nanoTime();
        if (!isAwaitingVote) {
            isAwaitingVote = true;
            requestedNanos = now;
        }
        return now - requestedNanos > VOTE_TIMEOUTS * node.config().electionTimeoutNanos();
    }

    /** A new connection is not silent, so two members never keep redialling in response to each other. */
    boolean isSilent() {
        return node.loop().nanoTime() - heardNanos > node.config().electionTimeoutNanos();
    }
}
