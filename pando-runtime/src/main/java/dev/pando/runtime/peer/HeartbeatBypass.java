package dev.pando.runtime.peer;

import dev.pando.core.FollowerStatus;
import dev.pando.core.entry.Entries;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.runtime.context.NodeContext;
import org.jspecify.annotations.Nullable;

/**
 * Builds the heartbeats that overtake a leader's queued requests to one follower. They travel on the connection that
 * the follower opened, where only short responses flow in that direction. Such a heartbeat refers to an entry that the
 * follower has acknowledged, so it is valid in any order. Runs on the node's loop.
 */
final class HeartbeatBypass {
    private final NodeContext node;
    private final long intervalNanos;

    // The last heartbeat built.
    private long round;
    private long sentNanos;

    HeartbeatBypass(NodeContext node) {
        this.node = node;
        this.intervalNanos =
                node.config().core().heartbeatTicks() * node.config().tickNanos();
        this.sentNanos = node.loop().nanoTime();
    }

    /**
     * Returns the heartbeat to send along with a request, or null if none is needed.
     *
     * @param waitingNanos how long an earlier request has been waiting for its response
     */
    @Nullable AppendRequest along(AppendRequest request, long waitingNanos) {
        if (waitingNanos < intervalNanos / 2 || request.term() != node.term()) {
            return null;
        }
        long now = node.loop().nanoTime();
        if (request.round() == round && now - sentNanos < intervalNanos / 2) {
            return null;
        }
        for (FollowerStatus follower : node.core().followers()) {
            // The leader takes a removed follower's response to a round as proof that it received the removal.
            if (follower.member().equals(request.to()) && follower.state() != FollowerStatus.State.REMOVED) {
                round = request.round();
                sentNanos = now;
                return heartbeat(request, follower.matchIndex());
            }
        }
        return null;
    }

    private AppendRequest heartbeat(AppendRequest request, long matchIndex) {
        boolean isStored = matchIndex >= node.core().baseIndex();
        return new AppendRequest(
                request.from(),
                request.to(),
                request.term(),
                isStored ? matchIndex : 0,
                isStored ? node.core().termAt(matchIndex) : 0,
                Entries.NONE,
                request.commitIndex(),
                request.round(),
                request.leaseFree());
    }
}
